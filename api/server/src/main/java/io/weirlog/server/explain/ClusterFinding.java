package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.replication.directory.DirectoryAdvice;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.status.Vitals;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What is so with brokers and controllers.
public sealed interface ClusterFinding extends Finding {
    @Override
    default Optional<Since> since() {
        return Optional.empty();
    }

    record NoActiveController() implements ClusterFinding {}

    /// @param all how many vote
    record SilentControllers(List<Integer> silent, int all) implements ClusterFinding {}

    /// @param lacking how many partitions have a replica there that is not in sync
    record OutOfService(BrokerId broker, Optional<Since> since, int lacking) implements ClusterFinding {}

    /// It is in service, and did not answer.
    record Silent(BrokerId broker) implements ClusterFinding {}

    /// @param directory with the reason
    record DirectoryFailed(BrokerId broker, String directory, Optional<Since> since, Optional<DirectoryAdvice> advice)
            implements ClusterFinding {}

    /// Its disk hangs, or has missed a deadline lately.
    ///
    /// @param delayMillis the longest wait for it
    record DirectoryLate(BrokerId broker, String directory, long delayMillis) implements ClusterFinding {}

    /// No more than `disk.reserve` is left.
    ///
    /// @param topics whose records could make room, the largest first
    record DirectoryFull(BrokerId broker, String directory, Optional<Since> since, List<String> topics)
            implements ClusterFinding {}

    /// It cannot serve the groups yet that lie in so many partitions of `__offsets`.
    record GroupsLoading(BrokerId broker, int partitions, Optional<Since> since) implements ClusterFinding {}

    /// So many of its replicas leave the in-sync sets and join them again and again.
    record ReplicasFlap(BrokerId broker, int replicas) implements ClusterFinding {}

    /// A disk will be full soon.
    ///
    record DirectoryFills(BrokerId broker, Vitals.Room room) implements ClusterFinding {}

    record OpenFilesNearLimit(BrokerId broker, long open, long max) implements ClusterFinding {}

    /// @param liveBytes after the last collection that looked at all of the heap
    record HeapNearlyFull(BrokerId broker, long liveBytes, long maxBytes) implements ClusterFinding {}

    /// @param logs that are not compacted, since that failed
    record CompactionFails(BrokerId broker, int logs) implements ClusterFinding {}

    record ScrubOverdue(BrokerId broker, String directory, long days) implements ClusterFinding {}

    /// @param inputs what it got from other brokers that makes no sense: how often since its start, by kind
    record PeersRefused(BrokerId broker, Map<String, Long> inputs) implements ClusterFinding {}

    /// @param times that it has registered within the last half hour
    record Restarts(BrokerId broker, int times, Optional<Since> since) implements ClusterFinding {}

    /// @param nodes by version
    record VersionsDiffer(Map<String, List<BrokerId>> nodes) implements ClusterFinding {}

    /// @param nodes by their transitional mode
    /// @param connections that are open in plain text at these nodes, by listener
    record PlaintextAccepted(Map<TlsMode, List<BrokerId>> nodes, Map<String, Integer> connections)
            implements ClusterFinding {}

    /// It should not be stopped.
    ///
    /// @param unavailable nobody else could lead these
    /// @param underMinInSync these could not acknowledge records to those who wait for all
    record Needed(BrokerId broker, List<PartitionName> unavailable, List<PartitionName> underMinInSync)
            implements ClusterFinding {}

    /// Without it the other controllers could be no majority.
    ///
    /// @param silent the reason; empty: the active controller did not answer
    record VoteNeeded(BrokerId broker, List<Integer> silent) implements ClusterFinding {}
}
