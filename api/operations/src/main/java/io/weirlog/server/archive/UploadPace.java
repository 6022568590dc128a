package io.weirlog.server.archive;

/// Lets a broker's uploads yield to a burst of appends, which need the same processors and disks. Pure.
///
/// While clients append at least a round each second, the rounds that may wait run one at a time, and for a quarter of
/// the time. They stop yielding when their backlog is large: it has to stay in the page cache, and under a lasting load
/// uploads must keep up.
final class UploadPace {
    static final int BACKLOG_ROUNDS_MAX = 32;
    private static final int PAUSE_PER_ROUND = 3;

    private final long roundBytes;
    private long appendedBytes;
    private long measuredMillis;
    private boolean yields;
    private long pauseEndMillis = Long.MIN_VALUE;

    UploadPace(long roundBytes, long nowMillis) {
        this.roundBytes = roundBytes;
        this.measuredMillis = nowMillis;
    }

    /// @param totalBytes all that clients have appended at this broker
    /// @param backlogBytes the lag of the partitions that have a whole round waiting
    void measure(long totalBytes, long backlogBytes, long nowMillis) {
        if (nowMillis > measuredMillis) {
            var bytesPerSecond = (totalBytes - appendedBytes) * 1000 / (nowMillis - measuredMillis);
            yields = bytesPerSecond >= roundBytes && backlogBytes < BACKLOG_ROUNDS_MAX * roundBytes;
            appendedBytes = totalBytes;
            measuredMillis = nowMillis;
        }
    }

    /// Whether a round that may wait has to.
    boolean defers(int runningRounds, long nowMillis) {
        return yields && (runningRounds > 0 || nowMillis < pauseEndMillis);
    }

    void roundEnded(long beganMillis, long nowMillis) {
        pauseEndMillis = nowMillis + PAUSE_PER_ROUND * (nowMillis - beganMillis);
    }
}
