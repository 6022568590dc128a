package io.weirlog.server.grpc.produce;

import io.grpc.Context;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.QuotaWait;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.Throttle.Use;
import io.weirlog.server.request.Turn;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies a client's quotas to a Produce stream. Each append waits until the quota allows it. One that exceeds the
/// quota also pauses the stream for the throttle time, so that the next append stays in the network. Thread-safe.
final class ProduceQuota implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProduceQuota.class);
    private static final List<Use> NOTHING = uses(0, 0);

    private final Context context = Context.current();
    private final RequestOrigin origin = RequestOrigin.current();
    private final Stream stream;
    /// The waiting appends. There are several only if the stream requested them before its client got a quota.
    private final Deque<Append> appends = new ArrayDeque<>();

    private Turn turn = Turn.NOW;
    /// Whether the stream is paused, because an append is queued or being served, or the quota is overdrawn.
    private volatile boolean held;

    private volatile boolean serving;
    private boolean closed;

    /// Callbacks to the stream. They run on any thread, without a lock.
    interface Stream {
        void throttled(Duration delay);

        /// Called after an append was handed to the stream, which may have answered it already.
        void served();

        /// Called when the stream is no longer throttled.
        void resume();

        void fail(Problem problem);
    }

    /// @param drop releases the append if it is not served
    record Append(long bytes, Runnable serve, Runnable drop) {}

    ProduceQuota(Stream stream) {
        this.stream = stream;
    }

    private static List<Use> uses(long requests, long bytes) {
        return List.of(
                new Use(QuotaKey.REQUESTS_PER_SECOND, requests), new Use(QuotaKey.BYTES_WRITTEN_PER_SECOND, bytes));
    }

    boolean isLimited() {
        return origin.isLimited(QuotaKey.REQUESTS_PER_SECOND) || origin.isLimited(QuotaKey.BYTES_WRITTEN_PER_SECOND);
    }

    boolean isHeld() {
        return held;
    }

    /// Returns whether a received append has yet to be handed to the stream.
    synchronized boolean hasAppends() {
        return serving || !appends.isEmpty();
    }

    /// Charges the opening without waiting, since clients consider a silent stream broken. Any throttling comes after.
    void opened() {
        if (isLimited()) {
            var _ = origin.charge(QuotaKey.REQUESTS_PER_SECOND, 1);
            held = true;
            awaitDebt(() -> {});
        }
    }

    void receive(Append append) {
        boolean isBusy;
        Turn current;
        synchronized (this) {
            if (closed) {
                append.drop().run();
                return;
            }
            appends.add(append);
            current = turn;
            isBusy = held;
            held = true;
        }
        if (!isBusy) {
            next();
        } else if (!current.memory().add(append.bytes())) {
            stream.fail(QuotaWait.refusal(current));
        }
    }

    private void next() {
        Append append;
        synchronized (this) {
            append = appends.peek();
            held = append != null;
        }
        if (append == null) {
            stream.resume();
            return;
        }
        var next = origin.take(uses(1, append.bytes()));
        if (!next.isGranted()) {
            stream.throttled(next.expectedWait());
        }
        whenGranted(next, () -> awaitDebt(this::serveFirst));
    }

    private void serveFirst() {
        Append append;
        synchronized (this) {
            append = appends.poll();
            serving = append != null;
        }
        if (append != null) {
            append.serve().run();
            serving = false;
            stream.served();
        }
    }

    /// Runs `step`, and holds the stream while the quota is overdrawn. The client gets its throttle time first.
    private void awaitDebt(Runnable step) {
        var paid = origin.owes(NOTHING) ? origin.take(NOTHING) : Turn.NOW;
        if (!paid.isGranted()) {
            stream.throttled(paid.expectedWait());
        }
        step.run();
        whenGranted(paid, this::next);
    }

    private void whenGranted(Turn next, Runnable step) {
        if (next.isGranted()) {
            step.run();
            return;
        }
        long heldBytes;
        synchronized (this) {
            heldBytes = appends.stream().mapToLong(Append::bytes).sum();
            turn = next;
            if (closed) {
                next.withdraw();
            }
        }
        if (!QuotaWait.hold(next, heldBytes, context) && next.withdraw()) {
            stream.fail(QuotaWait.refusal(next));
        }
        var _ = next.granted().thenRun(() -> {
            try {
                context.run(step);
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("a throttled append failed", e);
                stream.fail(ServerProblems.internal("the append failed: see the broker's log"));
            }
        });
    }

    /// Drops the appends that wait.
    @Override
    public synchronized void close() {
        closed = true;
        turn.withdraw();
        appends.forEach(append -> append.drop().run());
        appends.clear();
    }
}
