package io.weirlog.client;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;

/// Receives the responses of a bidirectional call, and holds the stream for its requests.
abstract class CallObserver<Q, R> implements ClientResponseObserver<Q, R> {
    private @Nullable ClientCallStreamObserver<Q> requests;

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> stream) {
        requests = stream;
    }

    final ClientCallStreamObserver<Q> requests() {
        if (requests == null) {
            throw new IllegalStateException("the stream is not open");
        }
        return requests;
    }
}
