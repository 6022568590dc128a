package io.weirlog.replication.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.IsrProposal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The requests that replicas send to the controller.
public interface IsrController {
    /// The maximum number of changes in one request.
    int CHANGES_MAX = 1_000;

    /// A stub that reports every outcome as unknown, for brokers whose partitions have one replica each.
    IsrController NONE = changes -> CompletableFuture.completedFuture(
            changes.stream().map(change -> (Result) new Result.Unknown()).toList());

    /// Asks for changes of in-sync sets, each decided individually. Completes normally, with one outcome for each
    /// change in their order. All changes must be on behalf of the same broker.
    CompletableFuture<List<Result>> alter(List<Change> changes);

    /// Asks to move the start of a tiered partition. Completes normally, with whether that is committed.
    ///
    /// @param epochBefore the leader epoch of the record before `start`, if the leader's log has it
    default CompletableFuture<Boolean> advanceStart(
            TopicPartition partition, LeaderEpoch leaderEpoch, Offset start, Optional<LeaderEpoch> epochBefore) {
        return CompletableFuture.completedFuture(false);
    }

    /// Returns whether this replica may serve a log that may have lost its end. If it is the only complete one, readers
    /// must go back to a fork first (M7). This call then proposes the fork, and a later call finds it.
    ///
    /// @param lastEpoch the log's latest leader epoch, if that is known
    default boolean secureFork(TopicPartition partition, Offset end, Optional<LeaderEpoch> lastEpoch) {
        return true;
    }

    /// Returns why this broker will never get a fork: the metadata have gone back, and it follows the lost ones (M5).
    default Optional<String> forkRefusal() {
        return Optional.empty();
    }

    /// @param onBehalfOf the broker in whose name the change is proposed; empty for this one
    record Change(TopicPartition partition, IsrProposal proposal, Optional<IsrProposal.Member> onBehalfOf) {
        public Change(TopicPartition partition, IsrProposal proposal) {
            this(partition, proposal, Optional.empty());
        }
    }

    sealed interface Result {
        /// @param leaderEpoch the leader epoch in which the partition is now
        record Altered(LeaderEpoch leaderEpoch, long partitionEpoch) implements Result {}

        /// @param overtaken whether the partition has changed since
        record Refused(boolean overtaken) implements Result {}

        /// The proposal may have been granted, or may still be.
        record Unknown() implements Result {}
    }
}
