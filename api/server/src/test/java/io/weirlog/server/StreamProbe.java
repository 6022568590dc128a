package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.grpc.stub.StreamObserver;
import io.weirlog.fixture.Await;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Collects what a stream sends, to be asked for with a deadline.
public final class StreamProbe<T> implements StreamObserver<T> {
    private final BlockingQueue<Event<T>> events = new LinkedBlockingQueue<>();

    private sealed interface Event<T> {
        record Message<T>(T message) implements Event<T> {}

        record Failed<T>(Throwable failure) implements Event<T> {}

        record Completed<T>() implements Event<T> {}
    }

    @Override
    public void onNext(T message) {
        events.add(new Event.Message<>(message));
    }

    @Override
    public void onError(Throwable failure) {
        events.add(new Event.Failed<>(failure));
    }

    @Override
    public void onCompleted() {
        events.add(new Event.Completed<>());
    }

    public T next() throws InterruptedException {
        var event = Await.next(events);
        return switch (event) {
            case Event.Message<T>(var message) -> message;
            case Event.Failed<T>(var failure) -> fail("the stream failed", failure);
            case Event.Completed<T>() -> fail("the stream completed");
        };
    }

    /// Returns the next message, or empty if the stream fails instead.
    public Optional<T> nextUnlessFailed() throws InterruptedException {
        return switch (Await.next(events)) {
            case Event.Message<T>(var message) -> Optional.of(message);
            case Event.Failed<T> _ -> Optional.empty();
            case Event.Completed<T>() -> fail("the stream completed");
        };
    }

    /// The next message for which the condition holds; others are skipped.
    public T next(Predicate<T> condition) throws InterruptedException {
        for (var message = next(); ; message = next()) {
            if (condition.test(message)) {
                return message;
            }
        }
    }

    public Problem failure() throws InterruptedException {
        return failureBefore(_ -> false);
    }

    /// Asserts that the stream fails, and sends no such message until then.
    public Problem failureBefore(Predicate<T> forbidden) throws InterruptedException {
        for (var event = Await.next(events); ; event = Await.next(events)) {
            if (event instanceof Event.Failed<T>(var failure)) {
                return Problems.fromThrowable(failure);
            }
            assertTrue(event instanceof Event.Message<T>(var message) && !forbidden.test(message), event::toString);
        }
    }

    public void completion() throws InterruptedException {
        for (var event = Await.next(events); !(event instanceof Event.Completed<T>); event = Await.next(events)) {
            assertTrue(event instanceof Event.Message<T>, "the stream failed instead of completing");
        }
    }

    public boolean isSilentFor(long millis) throws InterruptedException {
        return events.poll(millis, TimeUnit.MILLISECONDS) == null;
    }
}
