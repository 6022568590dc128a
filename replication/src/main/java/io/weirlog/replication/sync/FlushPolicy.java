package io.weirlog.replication.sync;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import java.util.OptionalLong;

/// Decides when a log with `durability=page-cache` is synced: when a segment is closed, after `flush.messages` records,
/// or `flush.ms` after the first unflushed record. No acknowledgement waits for that sync.
///
/// Closed segments are synced so that a start after a crash need not read them, and that their files can be closed.
public final class FlushPolicy {
    /// The offset up to which a sync has been requested, or the log was already synced.
    private Offset asked;
    /// When a record beyond `asked` was first seen.
    private OptionalLong unflushedSinceMillis = OptionalLong.empty();

    /// @param asked the offset up to which the log is known to be synced
    public FlushPolicy(Offset asked) {
        this.asked = asked;
    }

    /// Whether time alone can make a sync due.
    public boolean awaitsTime(LogConfig config) {
        return unflushedSinceMillis.isPresent() && config.flushMillis() != Long.MAX_VALUE;
    }

    /// Checks whether a flush is due. Call it after each append, and periodically.
    ///
    /// @param closedEnd where the last closed segment ends
    /// @return whether a sync is to be asked for now
    public boolean isDue(Offset closedEnd, Offset logEnd, long nowMillis, LogConfig config) {
        if (config.durability() != Durability.PAGE_CACHE || !logEnd.isAfter(asked)) {
            // A truncated log is durable up to its end.
            asked = logEnd;
            unflushedSinceMillis = OptionalLong.empty();
            return false;
        }
        if (unflushedSinceMillis.isEmpty()) {
            unflushedSinceMillis = OptionalLong.of(nowMillis);
        }
        var due = closedEnd.isAfter(asked)
                || logEnd.value() - asked.value() >= config.flushMessages()
                || nowMillis - unflushedSinceMillis.getAsLong() >= config.flushMillis();
        if (due) {
            asked = logEnd;
            unflushedSinceMillis = OptionalLong.empty();
        }
        return due;
    }
}
