package io.weirlog.testing;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/// Passes the events of a gRPC stream to functions.
public record Callbacks<T>(Consumer<T> next, Consumer<Throwable> failed, Runnable completed)
        implements StreamObserver<T> {
    /// Ignores the end of the stream.
    public Callbacks(Consumer<T> next) {
        this(next, _ -> {});
    }

    /// Ignores an end without failure.
    public Callbacks(Consumer<T> next, Consumer<Throwable> failed) {
        this(next, failed, () -> {});
    }

    @Override
    public void onNext(T message) {
        next.accept(message);
    }

    @Override
    public void onError(Throwable failure) {
        failed.accept(failure);
    }

    @Override
    public void onCompleted() {
        completed.run();
    }
}
