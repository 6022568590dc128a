package io.weirlog.server.grpc;

import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.Throttled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Keeps one stream to its client's quotas. Once the client is beyond one, the stream is held: it takes nothing more,
/// or sends nothing more, until everything is paid. Thread-safe.
///
/// Streams that share an account take turns. One that has to wait has its next message counted already, as if that were
/// like the last one, so that others wait until it is paid, too. If all went on as soon as the debt is paid, a thousand
/// streams would use in a moment what the quota allows in minutes.
public final class StreamQuota implements AutoCloseable {
    /// Many small messages are paid for together: what is saved up meanwhile is not lost.
    private static final long WAIT_MILLIS_MIN = 20;
    /// A longer wait is looked at in between. The quota may have changed, and a stream that has ended stays in memory
    /// until then.
    private static final long LOOK_MILLIS_MAX = 1_000;

    private final QuotaUse use;
    private final QuotaKey bytesKey;
    private final OpenStreams timers;
    private final Consumer<Throttled> tell;
    private final Runnable goOn;
    private volatile boolean held;
    private boolean closed;
    private Message reserved = Message.NONE;
    private long leftMillis;
    private Future<?> look = CompletableFuture.completedFuture(null);

    /// What one message counts for.
    private record Message(long requests, long bytes) {
        static final Message NONE = new Message(0, 0);
    }

    /// @param origin of the stream's call
    /// @param bytes of the stream's messages count for this
    /// @param tell sends the client word of it, from any thread
    /// @param goOn called when the stream is held no more, from any thread
    public StreamQuota(
            RequestOrigin origin, QuotaKey bytes, OpenStreams timers, Consumer<Throttled> tell, Runnable goOn) {
        this.use = new QuotaUse(origin, List.of(QuotaKey.REQUESTS_PER_SECOND, bytes));
        this.bytesKey = bytes;
        this.timers = timers;
        this.tell = tell;
        this.goOn = goOn;
    }

    public boolean isHeld() {
        return held;
    }

    /// Whether the client has any such quota.
    public boolean isLimited() {
        return use.isLimited();
    }

    /// The most that one message should have.
    public long bytesAtOnce() {
        return use.origin().atOnce(bytesKey);
    }

    /// The stream has been answered for the first time. What its client owes from before holds it, too.
    public void opened() {
        var _ = use.origin().charge(QuotaKey.REQUESTS_PER_SECOND, 1);
        hold(use.owed(), Message.NONE).ifPresent(this::tell);
    }

    /// Counts a message that the client has just sent, or was just sent.
    ///
    /// @param requests 0 for what it was sent
    public void used(int requests, long bytes) {
        if (isLimited()) {
            count(new Message(requests, bytes)).ifPresent(this::tell);
        }
    }

    private synchronized Optional<Duration> count(Message message) {
        giveBack();
        var forRequests = use.origin().charge(QuotaKey.REQUESTS_PER_SECOND, message.requests);
        var forBytes = use.origin().charge(bytesKey, message.bytes);
        return hold(forRequests.compareTo(forBytes) > 0 ? forRequests : forBytes, message);
    }

    /// @param next what the next message will probably be like
    /// @return how long the client has to wait, if it does
    private synchronized Optional<Duration> hold(Duration owed, Message next) {
        if (closed || owed.isZero()) {
            return Optional.empty();
        }
        reserved = next;
        reserve(next.requests, next.bytes);
        leftMillis = Math.max(owed.toMillis() + 1, WAIT_MILLIS_MIN);
        var told = Optional.of(Duration.ofMillis(leftMillis));
        if (!held) {
            held = true;
            lookLater();
        }
        return told;
    }

    private void giveBack() {
        reserve(-reserved.requests, -reserved.bytes);
        reserved = Message.NONE;
    }

    private void reserve(long requests, long bytes) {
        use.origin().reserve(QuotaKey.REQUESTS_PER_SECOND, requests);
        use.origin().reserve(bytesKey, bytes);
    }

    private void tell(Duration delay) {
        tell.accept(Throttled.newBuilder().setDelay(ProtoTimes.duration(delay)).build());
    }

    private void lookLater() {
        var pauseMillis = Math.min(leftMillis, LOOK_MILLIS_MAX);
        try {
            look = timers.later(() -> look(pauseMillis), pauseMillis);
        } catch (RejectedExecutionException e) {
            closed = true; // The node is stopping, and ends its streams.
        }
    }

    private void look(long waitedMillis) {
        synchronized (this) {
            if (closed) {
                return;
            }
            // What others use meanwhile is paid after this stream's turn. All is, once the quota is gone.
            leftMillis = Math.min(leftMillis - waitedMillis, use.owed().toMillis());
            held = leftMillis > 0;
            if (held) {
                lookLater();
            }
        }
        if (!held) {
            goOn.run();
        }
    }

    /// The stream has ended.
    @Override
    public synchronized void close() {
        closed = true;
        look.cancel(false);
        giveBack();
    }
}
