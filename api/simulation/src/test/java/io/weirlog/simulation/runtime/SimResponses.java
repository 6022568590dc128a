package io.weirlog.simulation.runtime;

import com.google.common.base.Throwables;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// The responses of a blocking call that streams them. It waits for each in virtual time.
final class SimResponses<R> implements StreamObserver<R>, Iterator<R> {
    private final Deque<R> arrived = new ArrayDeque<>();
    private @Nullable Throwable failure;
    private boolean ended;

    @Override
    public void onNext(R response) {
        arrived.add(response);
    }

    @Override
    public void onError(Throwable cause) {
        failure = cause;
        ended = true;
    }

    @Override
    public void onCompleted() {
        ended = true;
    }

    @Override
    public boolean hasNext() {
        SimProcess.current().awaitNanos(() -> ended || !arrived.isEmpty(), Long.MAX_VALUE);
        if (arrived.isEmpty() && failure != null) {
            Throwables.throwIfUnchecked(failure);
            throw new IllegalStateException(failure);
        }
        return !arrived.isEmpty();
    }

    @Override
    public R next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return arrived.remove();
    }
}
