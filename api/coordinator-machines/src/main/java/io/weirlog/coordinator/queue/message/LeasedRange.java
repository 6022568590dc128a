package io.weirlog.coordinator.queue.message;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;

/// Consecutive records under one lease. The taker reads them from their partition, and settles as [LeaseVerdict.Gone]
/// those
/// that the log lacks.
///
/// @param epoch the leader epoch of their batches
/// @param attempt counts deliveries from 1; for dying records, the deliveries that were made
/// @param bytes an estimate from the sizes of their batches
/// @param suspect whether the record may have crashed a worker; it is then the only one of its take
public record LeasedRange(
        Claim.Lease lease,
        TopicPartition partition,
        Offset start,
        int count,
        LeaderEpoch epoch,
        int attempt,
        long bytes,
        boolean suspect) {
    public LeasedRange(
            Claim.Lease lease,
            TopicPartition partition,
            Offset start,
            int count,
            LeaderEpoch epoch,
            int attempt,
            long bytes) {
        this(lease, partition, start, count, epoch, attempt, bytes, false);
    }

    public Offset end() {
        return start.plus(count);
    }

    public Receipt receipt(String queue, Offset offset) {
        return new Receipt(queue, lease, partition, offset, suspect);
    }

    public Settlement settle(LeaseVerdict verdict) {
        return new Settlement(lease, partition, start, count, verdict);
    }
}
