package io.weirlog.simulation;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.partition.PartitionView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The fault that some runs end with: all brokers die at once.
final class SimLastFault {
    private final ClusterSim cluster;
    private final SimPlan plan;
    private final SimWorld world;
    private final SimMetadata metadata;

    SimLastFault(ClusterSim cluster) {
        this.cluster = cluster;
        this.plan = cluster.plan;
        this.world = cluster.world;
        this.metadata = cluster.metadata;
    }

    /// All end at the same moment, and some do not come back for a while. The others have what was acknowledged, as
    /// long as one of them was in sync.
    void endAllAndMissSome(Fault fault) {
        var random = world.random(fault.name());
        var nodes = cluster.nodes();
        // A broker may still be starting, or may hold the only good copy of a batch.
        var soundness = new SoundnessCheck(cluster);
        runUntil(() -> nodes.stream()
                        .allMatch(node -> node.life().filter(SimLife::isOpen).isPresent())
                && soundness.unrest().isEmpty());
        var missing = new ArrayList<>(nodes);
        Collections.shuffle(missing, random);
        missing.subList(random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(nodes.size() - 1), nodes.size())
                .clear();
        var inSync = new HashMap<TopicPartition, List<BrokerId>>();
        cluster.partitionIds()
                .forEach(id -> inSync.put(id, cluster.latestPartition(id).inSyncReplicas()));
        world.say(() -> "all end: " + fault + ", without " + missing + " for a while; in sync are " + inSync);
        world.tookEffect(fault);
        // Without a leader, these are not taken for complete: a partition waits for the others.
        var doubtful = nodes.stream()
                .filter(node -> (plan.durability() == Durability.PAGE_CACHE && node.hasFailedSync())
                        || cluster.damage.afflicts(node)
                        || cluster.leftOut.afflicts(node)
                        || cluster.losses.afflicts(node))
                .map(SimNode::id)
                .toList();
        var mayWipe = cluster.rot.flips.canDoWithout(missing.getFirst());
        var underWay = metadata.underWay();
        var position = metadata.length();
        var unopened = SimReplica.ofMainTopic(cluster).stream()
                .filter(SimLastFault::isYetToOpen)
                .toList();
        missing.forEach(node -> node.stayAway(true));
        nodes.forEach(fault == Fault.LAST_KILL ? SimNode::kill : SimNode::crash);
        // A start cannot tell a log that was never created from a lost one, so such a replica must not lead (L3).
        var uncreated = unopened.stream()
                .filter(replica -> replica.directory().isEmpty())
                .toList();
        cluster.runFor(plan.sessionMillis() * 1000 + 500_000);
        // What only the page cache had is there as long as the machine goes on.
        var keepsRecords = fault == Fault.LAST_KILL || plan.durability() == Durability.FSYNC;
        runUntil(() -> metadata.isSettled()
                && cluster.partitionIds().stream()
                        .allMatch(id -> hasRunningLeader(id) || (!keepsRecords && waitsForMissing(id))));
        lateChanges(underWay, position)
                .forEach(image -> inSync.computeIfPresent(
                        new TopicPartition(ClusterSim.TOPIC, image.partition()),
                        (_, members) -> stillComplete(members, image)));
        var lost = missing.stream().map(SimNode::id).toList();
        if (keepsRecords) {
            inSync.forEach((id, members) -> ClusterOracle.check(
                    cluster.latestPartition(id).leader().isPresent()
                            || members.stream()
                                    .allMatch(it ->
                                            lost.contains(it) || doubtful.contains(it) || includes(uncreated, id, it)),
                    "liveness: without %s nobody leads p%s, of which %s had everything, %s perhaps not: %s",
                    missing,
                    id.partition(),
                    members,
                    doubtful,
                    cluster.latestPartition(id)));
        }
        if (fault == Fault.LAST_WIPE && mayWipe) {
            cluster.wiped();
            missing.getFirst().wipe();
        }
        missing.forEach(node -> {
            node.stayAway(false);
            node.start();
        });
        cluster.runFor(plan.scaled(2_000_000));
        if (fault == Fault.LAST_CRASH && doubtful.isEmpty() && cluster.comparisons.followsLosses()) {
            cluster.partitionIds().stream()
                    .filter(id -> !inSync.getOrDefault(id, List.of()).isEmpty())
                    .forEach(this::awaitLeader);
        }
    }

    private static boolean isYetToOpen(SimReplica replica) {
        return replica.node().life().filter(SimLife::isOpen).stream()
                .anyMatch(life -> life.view(replica.id())
                        .map(PartitionView.Opening.class::isInstance)
                        .orElse(true));
    }

    private static boolean includes(List<SimReplica> replicas, TopicPartition id, BrokerId broker) {
        return replicas.stream()
                .anyMatch(replica ->
                        replica.id().equals(id) && replica.node().id().equals(broker));
    }

    private void awaitLeader(TopicPartition id) {
        runUntil(() -> cluster.latestPartition(id).leader().isPresent());
        var image = cluster.latestPartition(id);
        ClusterOracle.check(image.leader().isPresent(), "liveness: the power is back, but nobody leads %s", image);
    }

    /// A command that puts a broker into service may reach the log after the broker's death, and elect it. No
    /// controller can tell then that it has acknowledged nothing alone (R2). The same holds for a leader's own
    /// request to shrink the in-sync set, for the election of a longer log after a crash, and for the fence of a
    /// broker that was silent earlier.
    ///
    /// @param underWay when the brokers died: a command that was proposed later is no excuse
    /// @param from the first position of the log after that
    private List<PartitionImage> lateChanges(List<MetadataCommand> underWay, int from) {
        var changed = new ArrayList<PartitionImage>();
        for (var position = from; position < metadata.length(); position++) {
            var late = metadata.commandOf(position);
            if (underWay.contains(late)) {
                for (var event : metadata.eventsOf(position)) {
                    if (event instanceof MetadataEvent.PartitionChanged change
                            && change.topicId().equals(ClusterSim.TOPIC)
                            && (shrinks(late) || elects(late, change.partition()))) {
                        changed.add(change.partition());
                    }
                }
            }
        }
        return changed;
    }

    private static boolean shrinks(MetadataCommand command) {
        return command instanceof MetadataCommand.AlterIsr
                || command instanceof MetadataCommand.FenceBroker
                || command instanceof MetadataCommand.FenceBrokers;
    }

    private static boolean elects(MetadataCommand command, PartitionImage image) {
        if (command instanceof MetadataCommand.ElectLeaders election) {
            // Only a comparison of logs names a candidate. A preferred election must keep the in-sync set.
            var candidate = election.candidates().get(new TopicPartition(ClusterSim.TOPIC, image.partition()));
            return candidate != null && image.leader().equals(Optional.of(candidate));
        }
        return command instanceof MetadataCommand.UnfenceBroker unfence
                && image.leader().equals(Optional.of(unfence.brokerId()));
    }

    private static List<BrokerId> stillComplete(List<BrokerId> members, PartitionImage image) {
        return members.stream()
                .filter(member -> image.inSyncReplicas().contains(member)
                        || image.eligibleLeaderReplicas().contains(member))
                .toList();
    }

    private void runUntil(BooleanSupplier condition) {
        var untilMicros = world.nowMicros() + 8_000_000;
        while (!condition.getAsBoolean() && world.nowMicros() < untilMicros) {
            cluster.runFor(200_000);
        }
    }

    /// Whether the controller has elected none of the brokers that have returned.
    private boolean waitsForMissing(TopicPartition id) {
        return cluster.latestPartition(id).leader().isEmpty()
                && cluster.nodes().stream()
                        .allMatch(node -> node.isAway()
                                || node.life()
                                        .filter(new SimRest(cluster)::isInService)
                                        .isPresent());
    }

    private boolean hasRunningLeader(TopicPartition id) {
        return cluster.latestPartition(id)
                        .leader()
                        .flatMap(leader -> cluster.node(leader.value()).life())
                        .flatMap(life -> life.view(id))
                        .orElse(null)
                instanceof PartitionView.Leading;
    }
}
