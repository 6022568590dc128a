package io.weirlog.replication.append;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.MarkerResult;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerAdmission;
import io.weirlog.log.RepeatedBatches;
import io.weirlog.log.RepeatedBatches.RepeatVerdict;
import io.weirlog.log.SequenceCheckResult;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The appends of one turn that passed the checks: new batches in write order, and duplicates.
///
/// @param importing whether the log accepts only imported batches, so that no transaction can begin
/// @param accepted the batches to write
/// @param repeated duplicates of batches in the log or in `accepted`, which get the answer of the original
public record AppendPlan(boolean importing, List<AppendCommand> accepted, List<Repeated> repeated) {
    /// A batch that its producer has sent before.
    ///
    /// @param first the position of the original, if known
    /// @param end an offset at or after the end of the original
    public record Repeated(AppendCommand command, Optional<Place> first, Offset end) {
        /// Answers with an unknown outcome, without comparing the batch with its original.
        public void abandon(AppendResult.Unknown outcome) {
            command.batch().close();
            command.complete(outcome);
        }

        /// Compares the batch with its original, once `accepted` is written. Returns empty if the producer must retry,
        /// because the heap has no room for the comparison now.
        public Optional<AppendResult.Repeated> answer(
                WorkMemory work, PartitionLog log, LeaderEpoch epoch, Durability durability) {
            var batch = command.batch().buffer();
            var header = RecordBatch.of(batch);
            var place = first;
            var reused = Optional.<AppendResult.Reused>empty();
            var uncertain = false;
            if (!command.imported() && !header.isControl()) {
                var verdict = first.map(known ->
                                RepeatedBatches.judge(work, log, batch, known.baseOffset(), known.timestampMillis()))
                        .orElseGet(() -> RepeatedBatches.judgeOld(work, log, batch));
                switch (verdict) {
                    case RepeatVerdict.Retry(var found) ->
                        place = Optional.of(new Place(new Offset(found.baseOffset()), found.timestampMillis()));
                    case RepeatVerdict.Reused() ->
                        reused = Optional.of(new AppendResult.Reused(
                                header.baseSequence(), log.admission().nextSequence(header.producerId())));
                    case RepeatVerdict.Uncertain() -> uncertain = true;
                    case RepeatVerdict.Old() -> {}
                    case RepeatVerdict.Busy() -> {
                        return Optional.empty();
                    }
                }
            }
            var where = place.map(at -> new AppendResult.First(
                    at.baseOffset(), log.epochAt(at.baseOffset()).orElse(epoch), at.timestampMillis()));
            return Optional.of(
                    new AppendResult.Repeated(where, command.offsetCount(), 0, durability, reused, uncertain));
        }
    }

    /// The position and timestamp of a batch in the log.
    ///
    /// @param timestampMillis the latest time of its records
    public record Place(Offset baseOffset, long timestampMillis) {}

    public AppendPlan(int appends, boolean importing) {
        this(importing, new ArrayList<>(appends), new ArrayList<>());
    }

    /// Admits an imported batch, whose offsets are fixed. It is a duplicate if the log already has it at those offsets.
    /// Otherwise it must begin at the log end.
    ///
    /// @param obstacle as in [#admit]
    public void admitImported(
            AppendCommand command, ProducerAdmission admission, PartitionLog log, Optional<AppendRefusal> obstacle) {
        var base = command.expectedBaseOffset().orElseThrow();
        var end = admission.endOffset();
        try {
            if (base.isBefore(end)
                    && (isAccepted(command) || log.holds(command.batch().buffer(), base))) {
                var place =
                        new Place(base, RecordBatch.of(command.batch().buffer()).maxTimestamp());
                repeated.add(new Repeated(command, Optional.of(place), base.plus(command.offsetCount())));
            } else if (obstacle.isPresent()) {
                command.refuse(obstacle.get());
            } else if (!base.equals(end)) {
                command.refuse(new AppendRefusal.UnexpectedOffset(base, end));
            } else {
                admission.take(command.batch().buffer());
                accepted.add(command);
            }
        } catch (IOException e) {
            command.refuse(new AppendRefusal.StorageFailed("the log cannot be read at " + base + ": " + e));
        }
    }

    /// Returns whether an identical imported batch was already accepted in this turn.
    private boolean isAccepted(AppendCommand command) {
        return accepted.stream()
                .anyMatch(other -> other.imported()
                        && other.expectedBaseOffset().equals(command.expectedBaseOffset())
                        && other.batch().buffer().equals(command.batch().buffer()));
    }

    /// Admits an append, or refuses it if it fails the producer checks (P1) or its expected offset is wrong. That
    /// offset must be the log end; a duplicate may also name the offset of its original.
    ///
    /// @param obstacle the reason why nothing can be written now; it does not affect duplicates
    public void admit(AppendCommand command, ProducerAdmission admission, Optional<AppendRefusal> obstacle) {
        var end = admission.endOffset();
        var expected = command.expectedBaseOffset();
        var isUnexpected = expected.isPresent() && !expected.get().equals(end);
        switch (command.verdict(admission)) {
            case SequenceCheckResult.Accepted() when obstacle.isPresent() -> command.refuse(obstacle.get());
            case SequenceCheckResult.Accepted()
            when isUnexpected -> command.refuse(new AppendRefusal.UnexpectedOffset(expected.get(), end));
            case SequenceCheckResult.Accepted() -> {
                admission.take(command.batch().buffer());
                accepted.add(command);
            }
            case SequenceCheckResult.Duplicate original
            when isUnexpected && !expected.get().equals(original.baseOffset()) ->
                command.refuse(new AppendRefusal.UnexpectedOffset(expected.get(), end));
            case SequenceCheckResult.Duplicate(var base, var last, var timestampMillis) ->
                repeated.add(new Repeated(command, Optional.of(new Place(base, timestampMillis)), last.plus(1)));
            case SequenceCheckResult.OldDuplicate(var before)
            when isUnexpected && !expected.get().isBefore(before) ->
                command.refuse(new AppendRefusal.UnexpectedOffset(expected.get(), end));
            case SequenceCheckResult.OldDuplicate(var before) ->
                repeated.add(new Repeated(command, Optional.empty(), before));
            case SequenceCheckResult.OutOfOrder(var wanted, var found) ->
                command.refuse(new AppendRefusal.OutOfOrderSequence(wanted, found));
            case SequenceCheckResult.UnknownProducer(var found) ->
                command.refuse(new AppendRefusal.UnknownProducer(found));
            case SequenceCheckResult.Fenced(var current, var found) ->
                command.refuse(new AppendRefusal.ProducerFenced(current, found));
            case SequenceCheckResult.OutsideTransaction(var start) ->
                command.refuse(new AppendRefusal.OutsideTransaction(start));
        }
    }

    /// Admits a transaction marker. A late or duplicate marker is not written, and is answered once the records before
    /// it are committed.
    void admit(
            AppendCommand command, MarkerAppend append, ProducerAdmission admission, Optional<AppendRefusal> obstacle) {
        var known = admission.judge(append.marker(), append.epochRises()).or(() -> unneeded(append, admission));
        if (known.isPresent()) {
            append.isKnown(known.get());
            repeated.add(new Repeated(command, Optional.empty(), admission.endOffset()));
        } else if (obstacle.isPresent()) {
            command.refuse(obstacle.get());
        } else {
            admission.take(append.marker(), command.batch().buffer());
            accepted.add(command);
        }
    }

    /// A marker would take the offset of the next imported batch. So it is written only if it ends a transaction.
    private Optional<MarkerResult> unneeded(MarkerAppend append, ProducerAdmission admission) {
        return importing && !admission.hasOpenTransaction(append.marker().producerId())
                ? Optional.of(new MarkerResult.AlreadyWritten())
                : Optional.empty();
    }
}
