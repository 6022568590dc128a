package io.weirlog.server.partition;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.append.Acks;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.wire.ReceivedPayload;
import java.util.Optional;
import java.util.OptionalInt;

/// An encoded record batch that a client wants appended. Nothing in it has been checked.
///
/// @param batch exactly one batch, in memory that may be written to; [BatchAppends] takes it over and closes it
/// @param expectedBaseOffset if present, append only if the log ends there
/// @param partitionsMax if present, append only if the topic has no more partitions
/// @param imported whether the batch keeps the offsets that it had in another log, from `expectedBaseOffset` on
/// @param deadlineNanos on the clock of [System#nanoTime]: when to answer at the latest
/// @param peer the client whose share of the request memory is charged; empty if none is
/// @param transactionalId the id of the producer, if the batch belongs to a transaction
/// @param joins whether the append adds the partition to the transaction; otherwise it must have been added already
/// @param startsAnywhere see [io.weirlog.replication.append.AppendCommand#startsAnywhere]
public record BatchAppend(
        TopicPartition id,
        ReceivedPayload batch,
        Acks acks,
        Optional<Offset> expectedBaseOffset,
        OptionalInt partitionsMax,
        boolean imported,
        long deadlineNanos,
        Optional<ClientIdentity> peer,
        Optional<String> transactionalId,
        boolean joins,
        boolean startsAnywhere) {
    BatchAppend withBatch(ReceivedPayload newBatch) {
        return new BatchAppend(
                id,
                newBatch,
                acks,
                expectedBaseOffset,
                partitionsMax,
                imported,
                deadlineNanos,
                peer,
                transactionalId,
                joins,
                startsAnywhere);
    }

    BatchAppend withDeadlineNanos(long newDeadlineNanos) {
        return new BatchAppend(
                id,
                batch,
                acks,
                expectedBaseOffset,
                partitionsMax,
                imported,
                newDeadlineNanos,
                peer,
                transactionalId,
                joins,
                startsAnywhere);
    }
}
