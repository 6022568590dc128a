package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import io.weirlog.common.TopicPartition;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// The phase of a transactional id. `Idle` after `Ending` is what Kafka calls a complete commit or abort.
///
/// | From | Event | To |
/// |---|---|---|
/// | idle | the producer writes to a first partition | open |
/// | open | it writes to another one | open |
/// | open | it commits or aborts, its time is over, another instance takes over | ending |
/// | ending | the marker is in all partitions that still exist | idle |
public sealed interface Phase {
    NavigableSet<TopicPartition> partitions();

    record Idle() implements Phase {
        @Override
        public NavigableSet<TopicPartition> partitions() {
            return Collections.emptyNavigableSet();
        }
    }

    /// @param beganMillis the start of the transaction, in epoch milliseconds
    /// @param write the Write that a broker carries out for a client; empty if a client is the producer
    record Open(long beganMillis, NavigableSet<TopicPartition> partitions, Optional<WriteKey> write) implements Phase {
        public Open {
            partitions = copyOf(partitions);
        }
    }

    /// The outcome is final and its markers are being written. [TransactionState#last] holds the outcome.
    ///
    /// @param partitions the partitions that get a marker
    record Ending(long beganMillis, NavigableSet<TopicPartition> partitions) implements Phase {
        public Ending {
            partitions = copyOf(partitions);
        }
    }

    private static NavigableSet<TopicPartition> copyOf(NavigableSet<TopicPartition> partitions) {
        Invariant.check(!partitions.isEmpty(), "a transaction without partitions");
        return Collections.unmodifiableNavigableSet(new TreeSet<>(partitions));
    }
}
