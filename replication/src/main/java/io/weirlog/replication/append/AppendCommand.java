package io.weirlog.replication.append;

import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.ProducerAdmission;
import io.weirlog.log.SequenceCheckResult;
import io.weirlog.wire.ReceivedPayload;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One validated record batch on its way into a partition.
///
/// @param batch exactly one batch; owned by the command, closed once it is written or refused
/// @param offsetCount the number of offsets that it takes, at least 1: one for each record, unless it is imported
/// @param expectedBaseOffset if present, append only if the log ends there
/// @param epoch if present, append only in this leader epoch, because an offset does not identify the records before it
/// @param imported whether it keeps the offsets that it had in another log, from `expectedBaseOffset` on
/// @param deadlineNanos the deadline of the answer, on `ReplicationClock.nanoTime`
/// @param completion receives the result exactly once, on the owner thread unless its disk hangs, and must not block;
///     an [AppendProgress] is also notified of the write
/// @param transaction empty if the batch is not transactional
/// @param startsAnywhere whether a producer that the partition does not know may begin at any sequence, as in Kafka
/// @param obstacle a reason to refuse the batch, unless the log has it already; asked in the partition's turn
public record AppendCommand(
        ReceivedPayload batch,
        int offsetCount,
        Acks acks,
        Optional<Offset> expectedBaseOffset,
        Optional<LeaderEpoch> epoch,
        boolean imported,
        long deadlineNanos,
        Consumer<AppendResult> completion,
        Optional<InTransaction> transaction,
        boolean startsAnywhere,
        Supplier<Optional<AppendRefusal>> obstacle) {
    private static final Logger LOG = LoggerFactory.getLogger(AppendCommand.class);

    public AppendCommand {
        Invariant.check(offsetCount > 0, "an append of %s offsets", offsetCount);
        Invariant.check(!imported || expectedBaseOffset.isPresent(), "an import to no offset");
    }

    /// Creates an ordinary, non-transactional append that is valid in any leader epoch.
    public AppendCommand(
            ReceivedPayload batch,
            int offsetCount,
            Acks acks,
            Optional<Offset> expectedBaseOffset,
            long deadlineNanos,
            Consumer<AppendResult> completion) {
        this(
                batch,
                offsetCount,
                acks,
                expectedBaseOffset,
                Optional.empty(),
                false,
                deadlineNanos,
                completion,
                Optional.empty(),
                false,
                Optional::empty);
    }

    /// Returns a copy that skips the transaction check, because its transaction is confirmed to be open.
    AppendCommand confirmed() {
        return new AppendCommand(
                batch,
                offsetCount,
                acks,
                expectedBaseOffset,
                epoch,
                imported,
                deadlineNanos,
                completion,
                Optional.empty(),
                startsAnywhere,
                obstacle);
    }

    /// Checks the producer's epoch and sequence as if this batch were the next one in `admission`.
    SequenceCheckResult verdict(ProducerAdmission admission) {
        var verdict = admission.look(batch.buffer());
        return startsAnywhere && verdict instanceof SequenceCheckResult.UnknownProducer
                ? new SequenceCheckResult.Accepted()
                : verdict;
    }

    /// Returns a copy with another completion.
    AppendCommand answeredThrough(Consumer<AppendResult> other) {
        return new AppendCommand(
                batch,
                offsetCount,
                acks,
                expectedBaseOffset,
                epoch,
                imported,
                deadlineNanos,
                other,
                transaction,
                startsAnywhere,
                obstacle);
    }

    /// Releases the batch's memory, and answers that nothing was appended.
    public void refuse(AppendRefusal refusal) {
        batch.close();
        complete(new AppendResult.NotAppended(refusal));
    }

    public void written(long begunNanos, long writtenNanos) {
        if (completion instanceof AppendProgress progress) {
            progress.written(begunNanos, writtenNanos);
        }
    }

    /// Delivers the result. An exception from the completion is only logged, because it must not stop the partition.
    public void complete(AppendResult result) {
        try {
            completion.accept(result);
        } catch (RuntimeException e) {
            LOG.warn("the result of an append could not be delivered", e);
        }
    }
}
