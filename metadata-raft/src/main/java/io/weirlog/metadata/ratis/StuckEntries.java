package io.weirlog.metadata.ratis;

import java.util.Collection;

/// Decides when a leader steps down because its entries do not reach the followers, although they answer its
/// heartbeats. A link that loses large packets does that. A transfer of the leadership cannot help then, because the
/// heir must first receive the whole log. Thread-safe.
///
/// The leader steps down only if the voters that answer are a majority without it, so that they can elect another.
final class StuckEntries {
    /// A proposer has given up after this time, and a narrow link has carried the largest entry.
    static final long WAIT_MILLIS_MAX = 10_000;
    /// The limit while the node has other signs that its own links are at fault.
    static final long DOUBTED_WAIT_MILLIS_MAX = 1_000;

    static final long DOUBT_MILLIS = 2_000;
    private static final long SILENCE_MILLIS_MAX = 1_000;

    private long commitEnd;
    private long waitMillis;
    private long doubtMillis;

    /// @param flushedEnd one past the last entry on this voter's own disk
    /// @param othersSilenceMillis the silence of each other voter; empty unless this one leads
    record Sight(long commitEnd, long flushedEnd, Collection<Long> othersSilenceMillis) {}

    synchronized void doubtOwnLinks() {
        doubtMillis = DOUBT_MILLIS;
    }

    /// Returns whether to step down now.
    ///
    /// @param elapsedMillis the time since the last call, excluding pauses of the process
    synchronized boolean step(long elapsedMillis, Sight sight) {
        long answering = sight.othersSilenceMillis().stream()
                .filter(millis -> millis < SILENCE_MILLIS_MAX)
                .count();
        boolean isStuck = sight.commitEnd() == commitEnd
                && sight.flushedEnd() > commitEnd
                && 2 * answering > sight.othersSilenceMillis().size() + 1;
        commitEnd = sight.commitEnd();
        waitMillis = isStuck ? waitMillis + elapsedMillis : 0;
        doubtMillis = Math.max(0, doubtMillis - elapsedMillis);
        return waitMillis >= (doubtMillis > 0 ? DOUBTED_WAIT_MILLIS_MAX : WAIT_MILLIS_MAX);
    }
}
