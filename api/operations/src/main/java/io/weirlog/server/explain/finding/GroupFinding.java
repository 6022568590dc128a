package io.weirlog.server.explain.finding;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A finding about a consumer group.
public sealed interface GroupFinding extends Finding {
    String group();

    /// A member has not released partitions that are being reassigned to others.
    ///
    /// @param silent the time since the member's last contact
    /// @param fenced the time left until others get the partitions anyway
    /// @param waiting the members that wait for the partitions
    public record RevocationPending(
            String group,
            String member,
            List<PartitionName> partitions,
            Optional<Since> since,
            Duration silent,
            Duration fenced,
            List<String> waiting)
            implements GroupFinding {}

    /// The group is rebalancing.
    ///
    /// @param cause the reason for the rebalance as readable text; may be empty
    /// @param awaited members that have to do something first
    /// @param ends the time left until the group continues without them
    public record Rebalances(
            String group, String cause, List<String> awaited, Optional<Since> since, Optional<Duration> ends)
            implements GroupFinding {}

    /// @param unread records that nobody reads
    public record WithoutMembers(String group, Optional<Since> since, long unread) implements GroupFinding {}

    /// Records wait to be read.
    ///
    /// @param partitions the lagging partitions, ordered by their oldest unread record
    /// @param others the number of partitions that are not lagging
    public record Behind(String group, List<PartitionBehind> partitions, int others, Optional<Since> since)
            implements GroupFinding {}

    /// Members own partitions with unread records, and do not advance in them.
    ///
    /// @param partitions the stuck partitions, ordered by their oldest unread record
    public record Stuck(String group, List<PartitionBehind> partitions, Optional<Since> since)
            implements GroupFinding {}

    /// The log start offsets have passed the committed offsets.
    ///
    /// @param offsets the total number of skipped offsets
    public record RecordsLost(String group, List<PartitionName> partitions, long offsets) implements GroupFinding {
        @Override
        public Optional<Since> since() {
            return Optional.empty();
        }
    }

    /// @param offset the offset of the first unread record
    /// @param age how long the first record has waited
    /// @param member the partition's owner; empty if it is unassigned
    public record PartitionBehind(
            PartitionName partition, long offset, long records, Duration age, Optional<String> member) {}

    /// The group's coordinator is unavailable.
    ///
    /// @param message the error of the failed request
    public record NoCoordinator(String group, String message) implements GroupFinding {
        @Override
        public Optional<Since> since() {
            return Optional.empty();
        }
    }
}
