package io.weirlog.server.grpc.consume;

import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.Throttle.Use;
import io.weirlog.server.request.Turn;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Applies a client's quotas to a Consume or Work stream. Each batch is charged in advance with the size of the
/// previous one, and corrected once its own size is known. Used by the stream's sequential executor.
public final class ConsumeQuota implements AutoCloseable {
    private static final long FIRST_BATCH_BYTES = 64 * 1024;

    private final RequestOrigin origin;
    private final Consumer<Duration> throttled;
    private final Runnable resume;
    private Turn turn = Turn.NOW;
    /// The bytes charged in advance for the next batch; 0 once the charge has been corrected.
    private long prepaidBytes;

    private long lastBytes = FIRST_BATCH_BYTES;

    /// @param throttled reports a wait to the client
    /// @param resume runs at the end of a wait, on any thread
    public ConsumeQuota(RequestOrigin origin, Consumer<Duration> throttled, Runnable resume) {
        this.origin = origin;
        this.throttled = throttled;
        this.resume = resume;
    }

    /// Charges the stream's opening to the quota without waiting, because clients consider a silent stream broken.
    public void opened() {
        var _ = origin.charge(QuotaKey.REQUESTS_PER_SECOND, 1);
    }

    boolean isHeld() {
        return !turn.granted().isDone();
    }

    /// Returns the batch size limit that follows from the quota.
    public long bytesMax() {
        return origin.atOnce(QuotaKey.BYTES_READ_PER_SECOND);
    }

    /// Returns whether the stream may send a batch now. Otherwise it is held until it may.
    public boolean takeTurn() {
        if (prepaidBytes > 0) {
            return turn.isGranted();
        }
        if (!origin.isLimited(QuotaKey.BYTES_READ_PER_SECOND) && !origin.isLimited(QuotaKey.REQUESTS_PER_SECOND)) {
            return true;
        }
        prepaidBytes = Math.max(1, Math.min(lastBytes, bytesMax()));
        turn = origin.take(List.of(
                new Use(QuotaKey.REQUESTS_PER_SECOND, 0), new Use(QuotaKey.BYTES_READ_PER_SECOND, prepaidBytes)));
        if (turn.isGranted()) {
            return true;
        }
        throttled.accept(turn.expectedWait());
        var _ = turn.granted().thenRun(resume);
        return false;
    }

    public void sent(long bytes) {
        lastBytes = bytes;
        settle(bytes);
    }

    /// Refunds the advance charge if there was nothing to send.
    public void endTurn() {
        settle(0);
    }

    private void settle(long usedBytes) {
        long paidBytes = turn.isGranted() ? prepaidBytes : 0;
        prepaidBytes -= paidBytes;
        origin.adjust(QuotaKey.BYTES_READ_PER_SECOND, usedBytes - paidBytes);
    }

    @Override
    public void close() {
        turn.withdraw();
        endTurn();
    }
}
