package io.weirlog.coordinator.queue.message;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import java.util.Optional;

/// Asks a partition's leader which records follow. The runtime answers each with one [QueueRequest.Offered], within
/// [#answerMillisMax]. After that time the machine asks again; it ignores answers to replaced demands.
///
/// @param ticket distinguishes the demands of one machine
/// @param epoch the leader epoch of the record before `from`, if known. If the leader's log ends that epoch before
///     `from`, or lacks it, the answer is [Offer.Truncated]. That does not apply if retention has passed `from`.
/// @param recordsMax may be exceeded to finish a batch; 0 asks only for the bounds of the log
/// @param waitMillis how long the leader should wait for records if it has none
/// @param keys whether runs need key hashes
/// @param joinsKeys whether a run whose records have one key may have a single hash
/// @param committedOnly whether to stop at the last stable offset and to leave out aborted records
/// @param lettersOnly whether to leave out all records but the dead letters of this queue
public record Demand(
        String queue,
        TopicPartition partition,
        long ticket,
        Start from,
        Optional<LeaderEpoch> epoch,
        int recordsMax,
        int waitMillis,
        boolean keys,
        boolean joinsKeys,
        boolean committedOnly,
        boolean lettersOnly) {
    /// The usual wait. A leader on another broker than the coordinator knows no other.
    public static final int WAIT_MILLIS = 10_000;

    public static final int WAIT_MILLIS_MAX = 300_000;
    public static final long ANSWER_MILLIS_MAX = 30_000;
    /// This many records that share a hash count as one for `recordsMax`. They cost only the time of the scan.
    public static final int JOINED_RECORDS_PER_RECORD = 32;

    public boolean waits() {
        return waitMillis > 0;
    }

    public long answerMillisMax() {
        return ANSWER_MILLIS_MAX + Math.max(0, waitMillis - WAIT_MILLIS);
    }

    public Demand withRecordsMax(int records) {
        return new Demand(
                queue,
                partition,
                ticket,
                from,
                epoch,
                records,
                waitMillis,
                keys,
                joinsKeys,
                committedOnly,
                lettersOnly);
    }
}
