package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delays the discard of a log until the store has confirmed its archived records (A9). Replication must work without
/// the store, so after a deadline the log is copied aside instead, once its disk has room for that.
///
/// Only the owner thread may call it.
final class DiscardCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DiscardCheck.class);
    private static final long WAIT_MILLIS_MIN = 3_000;

    /// The check downloads the records, so a large log waits longer.
    private static final long BYTES_PER_MILLI = 20_000;

    /// Caps the wait of a new leader, because its partition is unavailable meanwhile.
    private static final long LEADER_WAIT_MILLIS_MAX = 30_000;

    /// Caps the wait for the broker's first try of the store, which begins only once all its logs are open.
    private static final long FIRST_TRY_WAIT_MILLIS_MAX = 30_000;

    enum DiscardVerdict {
        DISCARD,
        KEEP_COPY,
        WAIT
    }

    private final HostServices services;
    private final long waitMillisMax;

    /// Whether the wait counts only once the broker has tried its store. Otherwise a restart alone would use it up.
    private final boolean awaitsFirstTry;

    private OptionalLong deadlineMillis = OptionalLong.empty();
    private long awaitsFirstTryUntilMillis;

    private DiscardCheck(HostServices services, long waitMillisMax, boolean awaitsFirstTry) {
        this.services = services;
        this.waitMillisMax = waitMillisMax;
        this.awaitsFirstTry = awaitsFirstTry;
    }

    static DiscardCheck ofLeader(HostServices services) {
        return new DiscardCheck(services, LEADER_WAIT_MILLIS_MAX, false);
    }

    static DiscardCheck ofFollower(HostServices services) {
        return new DiscardCheck(services, Long.MAX_VALUE, true);
    }

    /// @param start where the log is to begin anew
    DiscardVerdict poll(PartitionLog log, Offset start) {
        if (log.tier().isConfirmedBefore(start)) {
            reset();
            return DiscardVerdict.DISCARD;
        }
        if (deadlineMillis.isEmpty()) {
            LOG.info(
                    "{} restarts at {} once the store confirms its records, or they are copied aside",
                    log.directory(),
                    start);
            awaitsFirstTryUntilMillis = services.nowMillis() + FIRST_TRY_WAIT_MILLIS_MAX;
        }
        if (deadlineMillis.isEmpty()
                || (awaitsFirstTry
                        && services.nowMillis() < awaitsFirstTryUntilMillis
                        && services.archiveGuard().get().isStarting())) {
            long waitMillis = Math.min(waitMillisMax, WAIT_MILLIS_MIN + log.sizeBytes() / BYTES_PER_MILLI);
            deadlineMillis = OptionalLong.of(services.nowMillis() + waitMillis);
        }
        if (services.nowMillis() < deadlineMillis.getAsLong()
                || !services.room().mayWrite(log.directory(), log.sizeBytes())) {
            return DiscardVerdict.WAIT;
        }
        reset();
        return DiscardVerdict.KEEP_COPY;
    }

    void reset() {
        deadlineMillis = OptionalLong.empty();
    }
}
