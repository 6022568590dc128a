package io.weirlog.server.grpc;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A call that starts once its client has paid off its quota debt.
///
/// ```
/// waiting --everything is paid--> begun
///    |------the client cancels it, or the node stops--> over
/// ```
/// Several calls of a client wait in parallel, each for the debt that existed when it arrived.
final class ThrottledCall<Q, R> extends ServerCall.Listener<Q> implements OpenStreams.OpenStream {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottledCall.class);

    /// So that many who wait for little cost little. What is saved up meanwhile is not lost.
    private static final long WAIT_MILLIS_MIN = 20;
    /// The quota may change meanwhile, and a call that was cancelled stays in memory until the next look.
    private static final long LOOK_MILLIS_MAX = 1_000;

    private final AbortableCall<Q, R> call;
    private final Metadata headers;
    private final ServerCallHandler<Q, R> handler;
    private final QuotaUse use;
    private final QuotaInterceptor.Waiting waiting;
    private final Context context = Context.current();
    /// What gRPC tells of the call, and its beginning: one after the other, whichever thread they come on.
    private final Executor inOrder = MoreExecutors.newSequentialExecutor(Runnable::run);

    private final List<Consumer<ServerCall.Listener<Q>>> missed = new ArrayList<>();
    private ServerCall.@Nullable Listener<Q> service;
    private boolean over;
    private long leftMillis;

    /// @param owed how long it has to wait
    ThrottledCall(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> handler,
            QuotaUse use,
            Duration owed,
            QuotaInterceptor.Waiting waiting) {
        this.call = new AbortableCall<>(call);
        this.headers = headers;
        this.handler = handler;
        this.use = use;
        this.leftMillis = Math.max(owed.toMillis() + 1, WAIT_MILLIS_MIN);
        this.waiting = waiting;
    }

    /// Begins to wait.
    ServerCall.Listener<Q> begun() {
        // It is slow, and everybody knows why.
        use.origin().told();
        inOrder.execute(() -> {
            // A node that is about to stop waits for its calls.
            waiting.streams().opened(this);
            later();
        });
        return this;
    }

    private void look(long waitedMillis) {
        if (over) {
            return;
        }
        leftMillis = Math.min(leftMillis - waitedMillis, use.owed().toMillis());
        if (leftMillis <= 0) {
            begin();
        } else {
            later();
        }
    }

    private void later() {
        var pauseMillis = Math.min(leftMillis, LOOK_MILLIS_MAX);
        try {
            var _ = waiting.streams()
                    .later(
                            () -> waiting.executor().execute(() -> inOrder.execute(() -> look(pauseMillis))),
                            pauseMillis);
        } catch (RejectedExecutionException e) {
            over = true; // The node has stopped, and ends its calls.
        }
    }

    private void end(Problem problem) {
        leave();
        call.end(problem);
    }

    /// It waits no more.
    private void leave() {
        over = true;
        waiting.streams().closed(this);
    }

    private void begin() {
        leave();
        run(context, () -> {
            var begun = handler.startCall(call, headers);
            service = begun;
            missed.forEach(event -> event.accept(begun));
            missed.clear();
        });
    }

    private void tell(Consumer<ServerCall.Listener<Q>> event) {
        var told = Context.current();
        inOrder.execute(() -> {
            if (service == null) {
                missed.add(event);
            } else {
                var known = service;
                run(told, () -> event.accept(known));
            }
        });
    }

    /// gRPC ends calls whose service fails, but only sees what fails on its own threads.
    private void run(Context within, Runnable step) {
        try {
            within.run(step);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("a throttled call failed", e);
            call.end(ServerProblems.internal("the call failed: see the broker's log"));
        }
    }

    @Override
    public void heartbeat() {}

    @Override
    public void drain(Duration grace) {
        inOrder.execute(() -> {
            if (!over) {
                end(ServerProblems.shuttingDown());
            }
        });
    }

    @Override
    public void onMessage(Q message) {
        tell(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        tell(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        inOrder.execute(this::leave);
        tell(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        tell(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        tell(ServerCall.Listener::onReady);
    }
}
