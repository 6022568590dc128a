package io.weirlog.replication.append;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;

/// The outcome of an append: in the log, not appended, or unknown. So a writer always knows whether a retry can
/// duplicate the batch.
public sealed interface AppendResult {
    /// The batch is in the log, and its acks are satisfied.
    sealed interface InLog extends AppendResult {
        /// Returns a copy with the number of replicas that hold the batch at the topic's durability.
        InLog heldBy(int replicas);
    }

    /// This attempt appended the batch.
    ///
    /// @param recordCount for an imported batch, the number of offsets that it takes
    /// @param acknowledgedBy the number of replicas that hold it to the topic's durability; 0 with [Acks#NONE]
    record Appended(
            Offset baseOffset,
            int recordCount,
            LeaderEpoch epoch,
            long appendTimeMillis,
            int acknowledgedBy,
            Durability durability)
            implements InLog {
        @Override
        public Appended heldBy(int replicas) {
            return new Appended(baseOffset, recordCount, epoch, appendTimeMillis, replicas, durability);
        }
    }

    /// The batch is a duplicate of one that its producer appended earlier.
    ///
    /// @param first the position of the original; empty if it is too old to be found
    /// @param acknowledgedBy as in [Appended]
    /// @param reused present if different records were appended with its sequence; the append is then refused
    /// @param uncertain whether it may be one of the producer's last five batches although `first` is empty
    record Repeated(
            Optional<First> first,
            int recordCount,
            int acknowledgedBy,
            Durability durability,
            Optional<Reused> reused,
            boolean uncertain)
            implements InLog {

        @Override
        public Repeated heldBy(int replicas) {
            return new Repeated(first, recordCount, replicas, durability, reused, uncertain);
        }
    }

    /// A sequence under which the producer has appended other records before.
    record Reused(int sequence, int nextSequence) {}

    /// The offset, leader epoch and append time of a duplicate's original.
    record First(Offset baseOffset, LeaderEpoch epoch, long appendTimeMillis) {}

    /// This attempt did not append the batch, and never will.
    record NotAppended(AppendRefusal refusal) implements AppendResult {}

    /// The batch may or may not be in the log.
    record Unknown(UnknownCause cause, String message) implements AppendResult {}

    /// The reason why the outcome is unknown.
    enum UnknownCause {
        TIMED_OUT,
        STORAGE_FAILED,
        LEADERSHIP_LOST,
        SHUTTING_DOWN
    }
}
