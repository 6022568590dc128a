package io.weirlog.server.peer;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;

/// Notes when the connection to a node last worked in both directions: it was established, a call got its first
/// answer, or a probe was answered. Such a connection needs no successor. On a busy node, each needless handshake would
/// delay the probes and
/// heartbeats further, and so cause the next one. Thread-safe.
final class SignsOfLife extends ClientStreamTracer.Factory implements ClientInterceptor {
    /// Less than the wait of a probe whose connection gets a successor.
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private volatile long lastNanos = System.nanoTime() - RECENT_NANOS;

    void note() {
        lastNanos = System.nanoTime();
    }

    boolean areRecent() {
        return System.nanoTime() - lastNanos < RECENT_NANOS;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(this));
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            private volatile boolean awaitedConnection;

            @Override
            public void createPendingStream() {
                awaitedConnection = true;
            }

            @Override
            public void streamCreated(Attributes transport, Metadata sent) {
                if (awaitedConnection) {
                    note();
                }
            }

            @Override
            public void inboundHeaders() {
                note();
            }
        };
    }
}
