package io.weirlog.coordinator.queue.message;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;

/// A verdict on `count` consecutive records. The machine joins adjacent settlements, so one for each receipt is cheap.
///
/// With a [Claim.Holder] it applies to all of its records or to none. With a [Claim.Lease] it applies to those whose
/// lease is valid.
public record Settlement(Claim claim, TopicPartition partition, Offset start, int count, LeaseVerdict verdict) {
    /// The result of a settlement. If its records have different results, the one declared last applies.
    public enum Outcome {
        SETTLED,
        /// Nothing changed: this lease has already settled the record, as in a retried call, or the record is finished.
        ALREADY_SETTLED,
        /// Nothing changed: a transaction that has not ended holds the record.
        PENDING,
        /// Nothing changed: the record was leased again, the queue was moved or created anew, or the holder lacks it.
        STALE
    }

    public long end() {
        return start.value() + count;
    }
}
