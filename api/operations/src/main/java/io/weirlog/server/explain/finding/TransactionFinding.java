package io.weirlog.server.explain.finding;

import io.weirlog.v1.TransactionEnder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A finding about a transactional id.
public sealed interface TransactionFinding extends Finding {
    String id();

    /// @param partitions the partitions that the transaction has written to
    /// @param aborted the time left until the transaction is aborted; empty if unknown
    public record Open(String id, Optional<Since> since, List<PartitionName> partitions, Optional<Duration> aborted)
            implements TransactionFinding {}

    /// The outcome is decided, but the markers have not reached all partitions yet.
    ///
    /// @param commits true for a commit, false for an abort
    /// @param partitions the partitions that the transaction has written to
    public record Ending(String id, Optional<Since> since, boolean commits, List<PartitionName> partitions)
            implements TransactionFinding {}

    /// The last transaction was aborted, but not by its producer.
    public record Aborted(String id, Optional<Since> since, TransactionEnder by) implements TransactionFinding {}

    /// The transactional id's coordinator is unavailable.
    ///
    /// @param message the error of the failed request
    record NoCoordinator(String id, String message) implements TransactionFinding {
        @Override
        public Optional<Since> since() {
            return Optional.empty();
        }
    }
}
