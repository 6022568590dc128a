package io.weirlog.simulation;

import com.google.common.base.Preconditions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.weirlog.simulation.runtime.SimExecutor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.concurrent.Executor;

/// The broker's side of a simulated gRPC call.
final class SimServerCall<Q, R> extends ServerCall<Q, R> {
    /// The call is not ready while the caller has yet to take so many messages.
    private static final int UNREAD_MAX = 4;

    final SimCallEnd end;
    private final SimLife life;
    private final ServerMethodDefinition<Q, R> method;
    private final SimClientCall<?, ?> client;
    private final Context.CancellableContext context;
    private final Executor callbacks;
    private Listener<Q> listener = new Listener<>() {};
    private int unread;
    private boolean closed;
    private boolean closeCalled;
    private boolean cancelled;

    SimServerCall(ClusterSim cluster, SimLife life, ServerMethodDefinition<Q, R> method, SimClientCall<?, ?> client) {
        this.life = life;
        this.method = method;
        this.client = client;
        this.context = client.deadline
                .map(at -> Context.ROOT.withDeadline(at, new SimExecutor(life, 1)))
                .orElseGet(Context.ROOT::withCancellation);
        this.callbacks = context.fixedContextExecutor(new SimExecutor(life, 1));
        this.end = new SimCallEnd(cluster, life, callbacks, this::cancel);
    }

    void start(Metadata headers) {
        if (!closed) {
            callbacks.execute(() -> {
                listener = method.getServerCallHandler().startCall(this, headers);
                listener.onReady();
            });
        }
    }

    void receive(byte[] request) {
        if (!closed) {
            end.receive(
                    () -> listener.onMessage(getMethodDescriptor().parseRequest(new ByteArrayInputStream(request))));
        }
    }

    void halfClosed() {
        end.receiveEnd(() -> {
            if (!closed) {
                listener.onHalfClose();
            }
        });
    }

    void cancel() {
        if (!closed) {
            closed = true;
            end.close();
            life.spawn(context::close);
            callbacks.execute(() -> {
                cancelled = true;
                listener.onCancel();
            });
        }
    }

    @Override
    public void request(int count) {
        end.request(count);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {
        Preconditions.checkState(!closeCalled, "call is closed");
        try {
            var bytes = SimCallEnd.bytes(getMethodDescriptor().streamResponse(message));
            unread++;
            end.send(bytes.length, () -> client.receive(bytes, this::taken));
        } catch (IOException e) {
            // The transport can answer a read error only by ending the call.
            end.breakConnection();
        }
    }

    private void taken() {
        if (unread-- == UNREAD_MAX && !closed) {
            callbacks.execute(() -> listener.onReady());
        }
    }

    @Override
    public boolean isReady() {
        return !closed && unread < UNREAD_MAX;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Preconditions.checkState(!closeCalled, "call already closed");
        closeCalled = true;
        if (!closed && life.isAlive()) {
            closed = true;
            end.send(() -> client.end.receiveEnd(() -> client.close(status.withCause(null), trailers)));
            end.close();
            callbacks.execute(() -> {
                listener.onComplete();
                context.close();
            });
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
