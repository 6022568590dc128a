package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/// The open or the last recovery. Each list of topics or partitions has at most 1,000 entries.
///
/// @param cause empty if the cluster has never had a recovery
/// @param stopped the partitions that have no leader because of the recovery, conflicts first
/// @param expiring the topics whose retention or compaction resumes at the end, the shortest retention first
/// @param resumeReason why the archive should be [resumed][Backups#resume] before the recovery ends, as readable text
public record RecoveryDescription(
        boolean open,
        Optional<Cause> cause,
        Brokers brokers,
        Found found,
        List<Stopped> stopped,
        int stoppedCount,
        List<Expiring> expiring,
        int expiringCount,
        Optional<String> resumeReason) {

    /// @param forced whether `metadata force-single` opened the recovery
    /// @param formerIndex the metadata index before the recovery
    /// @param seenIndex the highest metadata index from before the rollback that a node has reported; 0 if none has
    public record Cause(Instant at, boolean forced, long formerIndex, long seenIndex) {}

    /// @param skipped the brokers without which an operator has continued
    public record Brokers(List<BrokerId> awaited, List<BrokerId> skipped) {}

    /// The logs that brokers had and the metadata did not list.
    ///
    /// @param topics the topics that the metadata did not list. Their configs are lost
    public record Found(List<String> topics, List<PartitionRef> partitions, long logs) {}

    /// @param logs empty except for a conflict
    public record Stopped(PartitionRef partition, Reason reason, List<Log> logs) {}

    /// Why a partition is stopped.
    public enum Reason {
        /// The partition waits for brokers, or its logs are being compared.
        WAITING,
        /// An operator must [choose][Recoveries#choose] one of the partition's logs.
        CONFLICT,
        /// No broker in service has a log of the partition.
        NO_LOG
    }

    /// One replica's log. The offsets are empty if its broker has not answered.
    ///
    /// @param lostHistory whether it was written under the metadata that are lost
    public record Log(BrokerId broker, boolean lostHistory, OptionalLong startOffset, OptionalLong endOffset) {}

    /// @param configs the effective configs that delete records
    public record Expiring(String topic, SortedMap<String, String> configs) {}
}
