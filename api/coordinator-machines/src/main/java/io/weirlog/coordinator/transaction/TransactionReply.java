package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;

public sealed interface TransactionReply {
    /// @param currentEpoch the producer's current epoch, present for `FENCED` and `ABORTED`
    record Refused(TransactionError reason, String message, Optional<Short> currentEpoch) implements TransactionReply {}

    record Initialized(Producer producer) implements TransactionReply {}

    /// Answers Confirm: the transaction is open in all of the partitions.
    ///
    /// @param number see [EndedTransaction]
    record Open(int number) implements TransactionReply {}

    /// Answers End and CommitWrite: the outcome is final.
    ///
    /// @param next the id and epoch for the next transaction
    /// @param isVisible whether all markers are written, so that readers of committed records see the outcome
    record Ended(Producer next, boolean isVisible) implements TransactionReply {}

    /// Answers BeginWrite.
    record WriteBegun(TransactionalId writer, Producer producer) implements TransactionReply {}

    /// Answers BeginWrite and FindWrite: the request was committed before.
    record WriteDone(List<WrittenRecords> records) implements TransactionReply {}

    /// Answers TakeEndings. The list may be empty.
    record Endings(List<Ending> endings) implements TransactionReply {}

    record Ending(TransactionalId id, EndedTransaction end, NavigableSet<TopicPartition> partitions) {}

    /// Answers MarkersWritten, MarkersOverdue, PauseCommits, Abort, Delete and Release, and FindWrite for an
    /// uncommitted request.
    record Done() implements TransactionReply {}

    /// Answers Release: the id's transaction prevents the abort.
    ///
    /// @param isDecided true if the transaction is ending, false if it is open
    record Held(TransactionalId id, boolean isDecided) implements TransactionReply {}

    /// @param abortMillis the time left until the open transaction, if any, times out
    record Described(Summary summary, TransactionState state, OptionalLong abortMillis) implements TransactionReply {}

    /// Answers ListIds, sorted by id.
    record Listed(List<Summary> ids) implements TransactionReply {}

    /// @param beganMillis the start of the open or ending transaction, in epoch milliseconds
    record Summary(TransactionalId id, Producer producer, State state, OptionalLong beganMillis) {}

    enum State {
        /// The id has had no transaction yet.
        EMPTY,
        OPEN,
        COMMITTING,
        ABORTING,
        COMMITTED,
        ABORTED;

        static State of(TransactionState state) {
            return switch (state.phase()) {
                case Phase.Open _ -> OPEN;
                case Phase.Ending _ -> state.last().orElseThrow().outcome() == Outcome.COMMIT ? COMMITTING : ABORTING;
                case Phase.Idle _ ->
                    state.last()
                            .map(end -> end.outcome() == Outcome.COMMIT ? COMMITTED : ABORTED)
                            .orElse(EMPTY);
            };
        }
    }
}
