package io.weirlog.simulation;

import com.google.common.base.Preconditions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.simulation.runtime.SimExecutor;
import io.weirlog.simulation.runtime.SimProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The caller's side of a simulated gRPC call, with gRPC's rules for deadlines and cancelled contexts.
final class SimClientCall<Q, R> extends ClientCall<Q, R> {
    final SimCallEnd end;
    final Optional<Deadline> deadline;
    private final ClusterSim cluster;
    private final Supplier<Optional<SimChannel.Server>> target;
    private final MethodDescriptor<Q, R> method;
    private final Context context = Context.current();
    private final SimProcess process = SimProcess.current();
    private final Executor callbacks = context.fixedContextExecutor(new SimExecutor(process, 1));
    private final Context.CancellationListener cancellation = ended -> abort(Contexts.statusFromCancelled(ended));
    private Listener<R> listener = new Listener<>() {};
    private Optional<SimServerCall<?, ?>> server = Optional.empty();
    private boolean closed;
    private boolean maySend = true;

    SimClientCall(
            ClusterSim cluster,
            Supplier<Optional<SimChannel.Server>> target,
            MethodDescriptor<Q, R> method,
            CallOptions options) {
        this.cluster = cluster;
        this.target = target;
        this.method = method;
        this.end = new SimCallEnd(cluster, process, callbacks, () -> abort(Status.UNAVAILABLE));
        end.latency = options.getOption(SimCallEnd.LATENCY);
        this.deadline = Stream.concat(
                        Stream.ofNullable(options.getDeadline()), Stream.ofNullable(context.getDeadline()))
                .reduce(Deadline::minimum);
    }

    @Override
    public void start(Listener<R> started, Metadata headers) {
        listener = started;
        var found = target.get();
        var served = found.flatMap(there -> there.method(method.getFullMethodName()));
        if (served.isEmpty()) {
            process.after(cluster.network.delay(), () -> abort(found.isEmpty() ? unanswered() : Status.UNIMPLEMENTED));
            return;
        }
        cluster.world.count("call: " + method.getBareMethodName());
        var call = new SimServerCall<>(cluster, found.orElseThrow().life(), served.get(), this);
        server = Optional.of(call);
        end.call(call.end);
        end.send(() -> call.start(headers));
        callbacks.execute(listener::onReady);
        deadline.ifPresent(
                at -> process.after(at.timeRemaining(TimeUnit.MICROSECONDS), () -> abort(Status.DEADLINE_EXCEEDED)));
        context.addListener(cancellation, Runnable::run);
    }

    /// The swarm's nodes may have lost power, so only the host of a node on [SimRaft] is known to refuse.
    private Status unanswered() {
        return cluster.raft().isPresent()
                ? Status.UNAVAILABLE.withCause(new ConnectException("Connection refused"))
                : Status.UNAVAILABLE;
    }

    @Override
    public void request(int count) {
        end.request(count);
    }

    @Override
    public void sendMessage(Q message) {
        Preconditions.checkState(maySend, "call was cancelled or half-closed");
        try {
            var bytes = SimCallEnd.bytes(method.streamRequest(message));
            server.ifPresent(call -> end.send(bytes.length, () -> call.receive(bytes)));
        } catch (IOException e) {
            abort(Status.CANCELLED.withCause(e));
        }
    }

    @Override
    public void halfClose() {
        Preconditions.checkState(maySend, "call was cancelled or half-closed");
        maySend = false;
        server.ifPresent(call -> end.send(call::halfClosed));
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        maySend = false;
        abort(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    boolean isClosed() {
        return closed;
    }

    void abort(Status status) {
        if (!closed) {
            server.ifPresent(call -> end.send(call::cancel));
            close(status, new Metadata());
        }
    }

    void receive(byte[] response, Runnable onTaken) {
        if (!closed) {
            end.receive(() -> {
                onTaken.run();
                listener.onMessage(method.parseResponse(new ByteArrayInputStream(response)));
            });
        }
    }

    void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            end.close();
            context.removeListener(cancellation);
            cluster.world.say(() -> process + " called " + method.getBareMethodName() + ": " + status);
            callbacks.execute(() -> listener.onClose(status, trailers));
        }
    }
}
