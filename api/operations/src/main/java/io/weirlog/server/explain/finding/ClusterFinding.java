package io.weirlog.server.explain.finding;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.DirectoryRoom;
import io.weirlog.internal.v1.FullRoom;
import io.weirlog.internal.v1.RegistryVitals;
import io.weirlog.replication.directory.DirectoryAdvice;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.status.FailedDirectory;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A finding about brokers or controllers.
public sealed interface ClusterFinding extends Finding {
    @Override
    default Optional<Since> since() {
        return Optional.empty();
    }

    /// @param contacts how the calls to the controllers have ended
    public record NoActiveController(List<Contact> contacts) implements ClusterFinding {}

    /// @param all the number of voters
    public record SilentControllers(List<Integer> silent, int all, List<Contact> contacts) implements ClusterFinding {}

    /// @param lacking how many partitions have a replica there that is not in sync
    /// @param lostRack the broker's rack, if that has several brokers and all of them are fenced
    public record OutOfService(
            BrokerId broker, Optional<Since> since, int lacking, List<Contact> contacts, Optional<LostRack> lostRack)
            implements ClusterFinding {}

    /// @param runs whether all its brokers answer this node
    /// @param controllerRack the active controller's rack, if that is known and is another one
    public record LostRack(String name, boolean runs, Optional<String> controllerRack) {}

    /// The broker is not fenced, but did not answer.
    public record Silent(BrokerId broker, List<Contact> contacts) implements ClusterFinding {}

    /// One broker's calls to another are slow, or get no answer.
    ///
    /// @param address the host and port that `from` calls
    /// @param waitMillis the current wait of a broken link, or the usual wait of a slow one
    /// @param error why the last probe failed; may be empty
    /// @param racks present if the link stands for all links between two racks
    public record LinkLate(
            BrokerId from,
            BrokerId to,
            String address,
            boolean isBroken,
            long waitMillis,
            String error,
            Optional<Racks> racks)
            implements ClusterFinding {
        /// @param brokers the ends of the broken links between the two racks
        public record Racks(String from, String to, Set<BrokerId> brokers) {}

        public boolean touches(BrokerId broker) {
            return from.equals(broker) || endsAt(broker);
        }

        public boolean endsAt(BrokerId broker) {
            return to.equals(broker)
                    || racks.filter(both -> both.brokers().contains(broker)).isPresent();
        }

        public LinkLate standingFor(Racks both) {
            return new LinkLate(from, to, address, isBroken, waitMillis, error, Optional.of(both));
        }
    }

    /// The broker leads only what no other can.
    ///
    /// @param flaps whether it was fenced twice in a short time. Otherwise the cause is a [LinkLate] that may
    ///     have ended
    public record Demoted(BrokerId broker, boolean flaps) implements ClusterFinding {}

    public record DirectoryFailed(
            BrokerId broker, FailedDirectory directory, Optional<Since> since, Optional<DirectoryAdvice> advice)
            implements ClusterFinding {}

    /// A directory's disk hangs, or has missed a deadline lately.
    ///
    /// @param delayMillis the longest wait for the disk
    public record DirectoryLate(BrokerId broker, String directory, long delayMillis) implements ClusterFinding {}

    /// No more than `disk.reserve` is left.
    ///
    /// @param topics the topics that could free space, the largest first
    public record DirectoryFull(BrokerId broker, String directory, Optional<Since> since, List<String> topics)
            implements ClusterFinding {}

    /// The broker is still loading the groups of this many partitions of `__offsets`.
    public record GroupsLoading(BrokerId broker, int partitions, Optional<Since> since) implements ClusterFinding {}

    /// This many of the broker's replicas keep leaving and rejoining the in-sync sets.
    public record ReplicasFlap(BrokerId broker, int replicas) implements ClusterFinding {}

    /// A disk will be full soon.
    public record DirectoryFills(BrokerId broker, DirectoryRoom room) implements ClusterFinding {}

    public record OpenFilesNearLimit(BrokerId broker, long open, long max) implements ClusterFinding {}

    /// A node has nearly reached a limit of its account, beyond which it refuses growth.
    public record RoomRunsOut(BrokerId node, FullRoom room) implements ClusterFinding {}

    /// @param logs the number of logs whose compaction failed
    public record CompactionFails(BrokerId broker, int logs) implements ClusterFinding {}

    public record ScrubOverdue(BrokerId broker, String directory, long days) implements ClusterFinding {}

    /// @param broker the registry's coordinator, whose limit applies
    public record RegistryFills(BrokerId broker, RegistryVitals registry) implements ClusterFinding {}

    /// @param inputs the counts of invalid messages from other brokers since its start, by kind
    public record PeersRefused(BrokerId broker, Map<String, Long> inputs) implements ClusterFinding {}

    /// @param times how often the broker has registered within the last half hour
    public record Restarts(BrokerId broker, int times, Optional<Since> since) implements ClusterFinding {}

    /// @param nodes the nodes that run each version
    public record VersionsDiffer(Map<String, List<BrokerId>> nodes) implements ClusterFinding {}

    /// @param nodes the nodes in each transitional `tls.mode`
    /// @param connections the counts of open plain-text connections at these nodes, by listener
    public record PlaintextAccepted(Map<TlsMode, List<BrokerId>> nodes, Map<String, Integer> connections)
            implements ClusterFinding {}

    /// @param listener the Kafka listener whose own file has the certificate; empty for the nodes' files
    /// @param end the first end on any of the nodes
    public record CertificateEnds(
            Optional<String> listener, boolean isAuthority, List<BrokerId> nodes, Instant end, boolean hasEnded)
            implements ClusterFinding {}

    public record TokenEnds(String id, String user, Instant end, boolean hasEnded) implements ClusterFinding {}

    /// @param reason the error of the first partition
    public record ReadsFail(BrokerId broker, List<PartitionName> partitions, String reason) implements ClusterFinding {}

    /// The broker should not be stopped.
    ///
    /// @param unavailable the partitions that no other broker could lead
    /// @param underMinInSync the partitions that would fall below `min.insync.replicas`
    /// @param withoutSpare those of these partitions that need the broker even with all replicas in sync
    public record Needed(
            BrokerId broker,
            List<PartitionName> unavailable,
            List<PartitionName> underMinInSync,
            List<PartitionName> withoutSpare)
            implements ClusterFinding {}

    /// Stopping this node may leave the controllers without a majority.
    ///
    /// @param silent the controllers that are unreachable or far behind; empty if the active one did not answer
    public record VoteNeeded(BrokerId broker, List<Integer> silent, List<Contact> contacts) implements ClusterFinding {}
}
