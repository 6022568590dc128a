package io.weirlog.cli.canary;

import io.weirlog.client.OffsetOutOfRangeException;
import io.weirlog.client.WeirlogException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/// Asks the leader of a stalled partition whether its log still reaches the last confirmed record. If the end is lost
/// and no write succeeds, the reader only waits, which looks like an outage.
///
/// The probe asks for that offset, and not for the latest one. A new leader with too few replicas in sync may not know
/// its latest offset, but it refuses any offset beyond those that earlier leaders can have acknowledged.
final class LogEndProbe extends Probe {
    private final PartitionProbe partition;
    private final LongConsumer lookUp;
    private final CanaryOptions options;

    /// @param lookUp asks the leader for an offset, and throws its refusal
    LogEndProbe(PartitionProbe partition, LongConsumer lookUp, CanaryOptions options) {
        super("end of " + partition.availability.name(), options.clock());
        this.partition = partition;
        this.lookUp = lookUp;
        this.options = options;
    }

    @Override
    void step() {
        check();
        LockSupport.parkNanos(options.refresh().toNanos());
    }

    void check() {
        try {
            partition.beginEndCheck().ifPresent(lookUp);
        } catch (OffsetOutOfRangeException range) {
            partition.onLogEnd(range.highWatermark());
        } catch (WeirlogException unanswered) {
            // The partition's own probe reports the outage.
        }
    }
}
