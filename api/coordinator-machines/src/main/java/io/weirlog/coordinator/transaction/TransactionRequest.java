package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.UUID;

/// A request to the transaction state machine. It holds unvalidated client data, and is refused if they are invalid.
public sealed interface TransactionRequest {
    /// A request that may wait until the markers of its id's ending transaction are written.
    sealed interface Patient extends TransactionRequest {
        TransactionalId id();

        /// The maximum wait; 0 asks for an immediate answer.
        long waitMillis();

        /// Returns a copy that does not wait.
        Patient atOnce();
    }

    /// Initializes a producer instance. An older one is fenced, and its transaction aborted. The answer comes only when
    /// all markers of the id are written, so the new producer can read everything that the older one committed.
    ///
    /// @param owner if present, an existing id must still belong to this producer
    /// @param request the request id, which stays the same across retries
    /// @param user is charged for a new id
    record Init(
            TransactionalId id,
            int timeoutMillis,
            Optional<Producer> owner,
            Optional<UUID> request,
            long waitMillis,
            String user)
            implements Patient {
        @Override
        public Init atOnce() {
            return new Init(id, timeoutMillis, owner, request, 0, user);
        }
    }

    /// Asks whether a transaction of the producer is open in partitions.
    ///
    /// @param joins whether to add the partitions to the transaction, opening one if necessary
    /// @param waitMillis how long to wait for the previous transaction to complete
    record Confirm(
            TransactionalId id,
            Producer producer,
            NavigableSet<TopicPartition> partitions,
            boolean joins,
            long waitMillis)
            implements Patient {
        public Confirm {
            partitions = Collections.unmodifiableNavigableSet(new TreeSet<>(partitions));
        }

        @Override
        public Confirm atOnce() {
            return new Confirm(id, producer, partitions, joins, 0);
        }
    }

    /// Ends the producer's transaction.
    ///
    /// @param epochRises false for a client that keeps its epoch over many transactions
    /// @param waitMillis how long the answer may wait until readers see the end
    record End(TransactionalId id, Producer producer, Outcome outcome, boolean epochRises, long waitMillis)
            implements Patient {
        @Override
        public End atOnce() {
            return new End(id, producer, outcome, epochRises, 0);
        }
    }

    /// Opens a transaction for a Write, or finds that the Write is already committed.
    ///
    /// @param id the name of the producer that is made if none is idle: it lies in the same partition of
    ///     `__transactions` as the request
    /// @param user is charged for the transaction and its answer
    record BeginWrite(
            TransactionalId id,
            WriteKey write,
            int timeoutMillis,
            NavigableSet<TopicPartition> partitions,
            long waitMillis,
            String user)
            implements Patient {
        public BeginWrite {
            partitions = Collections.unmodifiableNavigableSet(new TreeSet<>(partitions));
        }

        @Override
        public BeginWrite atOnce() {
            return new BeginWrite(id, write, timeoutMillis, partitions, 0, user);
        }
    }

    /// Looks up the result of a Write without opening a transaction.
    record FindWrite(WriteKey write, String user) implements TransactionRequest {}

    /// Commits the transaction of a Write and stores its result.
    ///
    /// @param records empty for a broker's own request. It is never repeated, so its answer is not kept.
    record CommitWrite(
            TransactionalId id,
            Producer producer,
            WriteKey write,
            List<WrittenRecords> records,
            long waitMillis,
            String user)
            implements Patient {
        public CommitWrite {
            records = List.copyOf(records);
        }

        @Override
        public CommitWrite atOnce() {
            return new CommitWrite(id, producer, write, records, 0, user);
        }
    }

    /// Waits for transactions that are ending, to write their markers. A new request replaces the waiting one.
    record TakeEndings() implements TransactionRequest {}

    /// One step of a [CommitPause].
    ///
    /// @param token is the same in all steps of a pause
    /// @param isSiteDemoted then no program commits here, and the other site waits for this snapshot
    record PauseCommits(UUID token, Step step, boolean isSiteDemoted) implements TransactionRequest {
        public enum Step {
            AWAIT,
            HOLD,
            RELEASE
        }
    }

    /// All partitions have the marker, or are gone.
    record MarkersWritten(TransactionalId id, EndedTransaction end) implements TransactionRequest {}

    /// These partitions still lack the marker after several attempts. Replaces what was reported before.
    record MarkersOverdue(TransactionalId id, EndedTransaction end, NavigableSet<TopicPartition> partitions)
            implements TransactionRequest {}

    record Describe(TransactionalId id) implements TransactionRequest {}

    /// @param after only greater ids are listed; an empty string lists all
    record ListIds(String after, int countMax) implements TransactionRequest {}

    /// Aborts the id's open transaction. The caller need not be its producer.
    ///
    /// @param epoch if present, a transaction with another epoch stays open
    record Abort(TransactionalId id, OptionalInt epoch) implements TransactionRequest {}

    /// Forgets an idle id, as its expiry would.
    record Delete(TransactionalId id) implements TransactionRequest {}

    /// Asks whether the producer's transaction may be aborted in one partition alone, whatever its id.
    ///
    /// @param producer the producer, in the epoch of the transaction that is open in the partition
    /// @param fences whether also to fence that producer epoch, if a transactional id still has it
    record Release(Producer producer, TopicPartition partition, boolean fences) implements TransactionRequest {}
}
