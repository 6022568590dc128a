package io.weirlog.server.backup;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.weirlog.common.Backoff;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Makes blocking calls to a cluster's services, and repeats them after transient failures. Every failure is a
/// [ProblemException]. Thread-safe.
public class ServiceCalls {
    private static final Backoff BACKOFF = new Backoff(50, 2_000);
    static final int CONCURRENCY = 16;

    /// A distant cluster needs many calls at a time.
    public static final int DISTANT_CONCURRENCY = 64;

    private final Channel services;
    private final Duration attemptMax;
    private final Duration patience;
    private final BooleanSupplier cancelled;

    @FunctionalInterface
    public interface Attempt<T> {
        T run() throws IOException;
    }

    /// @param patience how long failed attempts are repeated
    public ServiceCalls(Channel services, Duration attemptMax, Duration patience, BooleanSupplier cancelled) {
        this.services = services;
        this.attemptMax = attemptMax;
        this.patience = patience;
        this.cancelled = cancelled;
    }

    /// Applies a blocking function to several items at a time, and keeps their order.
    public static <T, R> List<R> concurrently(Collection<T> items, Function<T, R> function) {
        return concurrently(items, CONCURRENCY, function);
    }

    public static <T, R> List<R> concurrently(Collection<T> items, int concurrency, Function<T, R> function) {
        return items.stream()
                .gather(Gatherers.mapConcurrent(concurrency, function))
                .toList();
    }

    public Channel services() {
        return services;
    }

    /// Returns the same calls on another channel.
    public ServiceCalls through(Channel channel) {
        return new ServiceCalls(channel, attemptMax, patience, cancelled);
    }

    public void checkCancelled() {
        if (cancelled.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new ProblemException(Problems.problem(
                    Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED, "the call has ended"));
        }
    }

    public <T> T retry(Attempt<T> attempt) {
        return retry(attempt, () -> 0);
    }

    /// The patience begins anew whenever `progress` has changed.
    public <T> T retry(Attempt<T> attempt, LongSupplier progress) {
        long sinceNanos = System.nanoTime();
        for (int retries = 0; ; retries++) {
            checkCancelled();
            long before = progress.getAsLong();
            try {
                return attempt.run();
            } catch (IOException | RuntimeException e) {
                var problem = RestoreProblems.of(e);
                sinceNanos = progress.getAsLong() == before ? sinceNanos : System.nanoTime();
                if (!RestoreProblems.isTransient(problem) || System.nanoTime() - sinceNanos > patience.toNanos()) {
                    throw new ProblemException(problem);
                }
            }
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(BACKOFF.jitteredMillis(retries, ThreadLocalRandom.current())));
        }
    }

    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, _ -> Stream.empty());
    }

    /// @param problems extracts the problem of each part of a response; a successful part has the default instance
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Function<R, Stream<Problem>> problems) {
        return retry(() -> {
            var response = callOnce(method, request);
            ProblemException.throwIfPresent(problems.apply(response)
                    .filter(problem -> problem.getCode() != 0)
                    .findFirst());
            return response;
        });
    }

    /// Makes one attempt, for a caller that judges the failure itself within [#retry].
    public <Q, R> R callOnce(MethodDescriptor<Q, R> method, Q request) {
        return callOnce(method, request, attemptMax);
    }

    /// The same with another deadline.
    public <Q, R> R callOnce(MethodDescriptor<Q, R> method, Q request, Duration max) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(max.toMillis(), TimeUnit.MILLISECONDS);
        try {
            return ClientCalls.blockingUnaryCall(services(), method, options, request);
        } catch (StatusRuntimeException e) {
            throw new ProblemException(RestoreProblems.of(e));
        }
    }

    /// Returns empty if the call is refused for one of the reasons in `absent`.
    public <Q, R> Optional<R> find(MethodDescriptor<Q, R> method, Q request, Set<ErrorReason> absent) {
        try {
            return Optional.of(call(method, request));
        } catch (ProblemException e) {
            if (absent.contains(e.problem().getReason())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// Returns the pages of a list. Each is requested when the stream reaches it.
    public <Q extends Message, R extends Message> Stream<R> pages(MethodDescriptor<Q, R> method, Q first) {
        return pages(method, first, _ -> Stream.empty());
    }

    /// @param problems extracts the problems of a page, which fail its call
    @SuppressWarnings("unchecked") // A builder builds its own type.
    public <Q extends Message, R extends Message> Stream<R> pages(
            MethodDescriptor<Q, R> method, Q first, Function<R, Stream<Problem>> problems) {
        var tokenField = first.getDescriptorForType().findFieldByName("page_token");
        return Stream.iterate(
                        Optional.of(call(method, first, problems)),
                        Optional::isPresent,
                        last -> last.map(page -> page.getField(
                                        page.getDescriptorForType().findFieldByName("next_page_token")))
                                .filter(token -> !token.equals(""))
                                .map(token -> (Q) first.toBuilder()
                                        .setField(tokenField, token)
                                        .build())
                                .map(next -> call(method, next, problems)))
                .map(Optional::orElseThrow);
    }

    /// Looks up the offset of the request's only partition.
    public ListedOffset offset(ListOffsetsRequest.Builder request) {
        return call(
                        ConsumerServiceGrpc.getListOffsetsMethod(),
                        request.build(),
                        response -> Stream.of(response.getOffsets(0).getProblem()))
                .getOffsets(0);
    }
}
