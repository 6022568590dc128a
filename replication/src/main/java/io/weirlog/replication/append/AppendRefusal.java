package io.weirlog.replication.append;

import io.weirlog.common.Offset;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.wire.MirrorMark;

/// Why an append was turned away before anything was written.
public sealed interface AppendRefusal {
    /// This broker does not lead the partition.
    record NotLeader() implements AppendRefusal {}

    /// The log does not end where the writer expected; or it has something else where an imported batch belongs.
    record UnexpectedOffset(Offset expected, Offset logEndOffset) implements AppendRefusal {}

    /// The log lacks the batch, and the topic has more partitions than the writer knew of when it chose this one.
    record MorePartitions(int count) implements AppendRefusal {}

    /// The topic takes imported batches only, as long as it is `importing`.
    record Importing() implements AppendRefusal {}

    /// A mirror has closed the topic to ordinary writers.
    record Closed(MirrorMark.State state) implements AppendRefusal {}

    /// The batch is imported, and a demotion or promotion has sealed the topic.
    record Sealed(Offset logEndOffset) implements AppendRefusal {}

    /// The batch is imported, and the topic is not `importing`.
    record NotImporting() implements AppendRefusal {}

    /// Batches of the producer are missing before this one, or it overlaps with others.
    record OutOfOrderSequence(int expected, int found) implements AppendRefusal {}

    /// Nothing is known of the producer, and the batch is not its first one.
    record UnknownProducer(int found) implements AppendRefusal {}

    /// A newer instance of the producer has taken over.
    record ProducerFenced(short currentEpoch, short foundEpoch) implements AppendRefusal {}

    /// The producer has a transaction open, to which the batch does not belong.
    record OutsideTransaction(Offset transactionStart) implements AppendRefusal {}

    /// The producer has no such transaction open, or the partition is not in it: it has ended, or never begun.
    record TransactionNotOpen() implements AppendRefusal {}

    /// The coordinator did not confirm in time that the producer's transaction is open.
    record TransactionUnconfirmed(String why) implements AppendRefusal {}

    /// The writer waits for all in-sync replicas, and there are fewer than `min.insync.replicas`.
    record NotEnoughReplicas(int inSync, int inSyncMin) implements AppendRefusal {}

    /// The broker has reached the limit that `limit` names.
    record Overloaded(String limit) implements AppendRefusal {}

    /// The topic takes no records until `weirlog archive resume` has finished. The writer may retry.
    record Paused() implements AppendRefusal {}

    /// The deadline passed while the append waited for its turn.
    record TimedOut() implements AppendRefusal {}

    /// The log takes no more writes until it is recovered.
    record StorageFailed(String message) implements AppendRefusal {}

    /// The partition is being closed.
    record ShuttingDown() implements AppendRefusal {}

    /// The broker has refused the batch, for a reason that does not depend on its partition's log.
    sealed interface ByBroker extends AppendRefusal {}

    /// The bytes are not a valid batch, or not one that the topic's settings allow.
    record InvalidBatch(BatchCheckResult.Invalid verdict) implements ByBroker {}

    /// The batch belongs to a transaction and the append names none, or the other way round.
    record Transactional() implements ByBroker {}

    record InternalTopic() implements ByBroker {}

    /// The metadata have no such partition, or not any more.
    record UnknownPartition() implements ByBroker {}

    /// The disk under the partition has no more than `disk.reserve` left.
    record DiskFull(long reserveBytes) implements ByBroker {}

    /// The topics that match `pattern` store as many bytes as their quota allows.
    record QuotaFull(String pattern, long usedBytes, long maxBytes) implements ByBroker {}

    /// The topic demands schemas, and the registry could not say whether it has the batch's. The writer may retry.
    record SchemasUnconfirmed(String why) implements ByBroker {
        public String message() {
            return "could not verify that the records' schemas are registered (" + why + "): try again";
        }
    }

    /// The broker hit an unexpected error with the batch, and has logged it.
    record Failed() implements ByBroker {}
}
