package io.weirlog.replication.sync;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import java.util.OptionalLong;

/// When a log with `durability=page-cache` is synced all the same: when a segment was closed, after
/// `flush.messages` records, or `flush.ms` after the first that is not covered yet. No acknowledgement waits for
/// it.
///
/// Closed segments are synced so that a start after a crash need not read them, and that their files can be closed.
public final class FlushPolicy {
    /// What a sync was asked for, or was there from the beginning.
    private Offset asked;
    /// When something beyond was first seen.
    private OptionalLong unflushedSinceMillis = OptionalLong.empty();

    /// @param asked what is known to be synced
    public FlushPolicy(Offset asked) {
        this.asked = asked;
    }

    /// Whether time alone can make a sync due.
    public boolean awaitsTime(LogConfig config) {
        return unflushedSinceMillis.isPresent() && config.flushMillis() != Long.MAX_VALUE;
    }

    /// To be asked after each append and every now and then.
    ///
    /// @param closedEnd where the last closed segment ends
    /// @return whether a sync is to be asked for now
    public boolean isDue(Offset closedEnd, Offset logEnd, long nowMillis, LogConfig config) {
        if (config.durability() != Durability.PAGE_CACHE || !logEnd.isAfter(asked)) {
            // A log that was cut is durable up to its end.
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
