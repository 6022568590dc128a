package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;

/// What a request is answered with.
public sealed interface TransactionReply {
    /// @param currentEpoch the producer's, if that is why
    record Refused(TransactionError reason, String message, Optional<Short> currentEpoch) implements TransactionReply {}

    /// To Init.
    record Initialized(Producer producer) implements TransactionReply {}

    /// To Confirm: the transaction is open in all of the partitions.
    ///
    /// @param number see [EndedTransaction]
    record Open(int number) implements TransactionReply {}

    /// To End and CommitWrite: it is decided, and nothing changes that.
    ///
    /// @param next who writes the next transaction
    /// @param isVisible whether all partitions have been told: readers of committed records see it
    record Ended(Producer next, boolean isVisible) implements TransactionReply {}

    /// To BeginWrite.
    record WriteBegun(TransactionalId writer, Producer producer) implements TransactionReply {}

    /// To BeginWrite and FindWrite: the request was committed before.
    record WriteDone(List<WrittenRecords> records) implements TransactionReply {}

    /// To TakeEndings: may be empty.
    record Endings(List<Ending> endings) implements TransactionReply {}

    record Ending(TransactionalId id, EndedTransaction end, NavigableSet<TopicPartition> partitions) {}

    /// To MarkersWritten, MarkersOverdue, Abort, Delete and Release. To FindWrite: the request is not committed.
    record Done() implements TransactionReply {}

    /// To Release: the id's transaction forbids it.
    ///
    /// @param isDecided otherwise it is open
    record Held(TransactionalId id, boolean isDecided) implements TransactionReply {}

    /// @param abortMillis after which its transaction is aborted, if one is open
    record Described(Summary summary, TransactionState state, OptionalLong abortMillis) implements TransactionReply {}

    /// To ListIds, in the order of the ids.
    record Listed(List<Summary> ids) implements TransactionReply {}

    /// @param beganMillis of the transaction that is open or ending, since 1970
    record Summary(TransactionalId id, Producer producer, State state, OptionalLong beganMillis) {}

    enum State {
        /// It has had no transaction since it was made.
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
