package io.weirlog.simulation;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.MetadataState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts a broker without one of its data directories, and puts that back when the faults end
/// ([Fault#DIRECTORY_LEFT_OUT]). Meanwhile no log of that directory may be created without a leader to copy from (L10),
/// and synced replicas that are recorded in the other directory must stay complete (R10).
final class SimLeftOutDirectory implements Activity {
    private final ClusterSim cluster;
    private final Random random;
    /// The replicas of the directory whose partitions have had no other leader since the broker's return.
    private final List<SimReplica> unled = new ArrayList<>();

    private @Nullable Mistake mistake;
    private int position;

    private record Mistake(SimNode node, Path folder, UUID id) {
        boolean isRegisteredIn(MetadataState state) {
            var broker = state.brokers().get(node.id());
            return broker != null && !broker.directories().contains(id);
        }
    }

    SimLeftOutDirectory(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("left-out directory");
    }

    @Override
    public void start() {
        if (cluster.plan.has(Fault.DIRECTORY_LEFT_OUT)) {
            cluster.world.after(
                    cluster.plan.scaled(2_000_000 + random.nextInt(3_000_000)),
                    () -> cluster.untilCalm(
                            random,
                            50_000,
                            () -> Optional.ofNullable(mistake).ifPresentOrElse(this::look, this::strike)));
        }
    }

    private void strike() {
        var node = cluster.anyNode(random);
        if (node.folders().size() < 2 || node.life().filter(SimLife::isOpen).isEmpty()) {
            return;
        }
        var index = random.nextInt(2);
        var folder = node.folders().get(index);
        mistake = new Mistake(node, folder, node.directories().get(index));
        position = cluster.metadata.length();
        cluster.losses.end(node);
        replicasOn(node)
                .filter(replica -> node.disk().exists(folder.resolve(replica.name())))
                .forEach(unled::add);
        node.leaveOut(Optional.of(folder));
        cluster.wiped();
        cluster.losses.lost(Fault.DIRECTORY_LEFT_OUT, node, folder + " is left out");
    }

    private Stream<SimReplica> replicasOn(SimNode node) {
        return SimReplica.all(cluster).stream().filter(replica -> replica.node() == node);
    }

    private void look(Mistake made) {
        var self = made.node().id();
        for (; position < cluster.metadata.length(); position++) {
            var state = cluster.metadata.at(position);
            if (made.isRegisteredIn(state)) {
                unled.removeIf(replica -> MetadataImage.of(state).partition(replica.id()).stream()
                        .anyMatch(image -> !image.replicas().contains(self)
                                || !image.leader().orElse(self).equals(self)));
                if (!made.isRegisteredIn(cluster.metadata.at(position - 1))) {
                    checkTrust(self, cluster.metadata.at(position - 1), state);
                }
            }
        }
        unled.forEach(replica -> ClusterOracle.check(
                replica.directory().isEmpty(),
                "L10: %s was created anew, though its log is in %s",
                replica,
                made.folder()));
    }

    private void checkTrust(BrokerId self, MetadataState before, MetadataState after) {
        var present = Objects.requireNonNull(after.brokers().get(self)).directories();
        for (var id : cluster.partitionIds()) {
            if (cluster.plan.durability() == Durability.FSYNC
                    && before.replicaDirectories(self)
                            .of(id)
                            .filter(present::contains)
                            .isPresent()
                    && complete(before, id).contains(self)) {
                ClusterOracle.check(
                        complete(after, id).contains(self)
                                || MetadataImage.of(after)
                                        .partition(id)
                                        .orElseThrow()
                                        .leader()
                                        .isPresent(),
                        "R10: broker %s still has its log of p%s, but may not lead it",
                        self,
                        id.partition());
            }
        }
    }

    private static List<BrokerId> complete(MetadataState state, TopicPartition id) {
        var image = MetadataImage.of(state).partition(id).orElseThrow();
        return Stream.concat(image.inSyncReplicas().stream(), image.eligibleLeaderReplicas().stream())
                .toList();
    }

    @Override
    public void calm() {
        if (mistake != null) {
            mistake.node().kill();
            mistake.node().leaveOut(Optional.empty());
            chooseCopies(mistake);
        }
    }

    /// Whether the broker has a log in both directories.
    boolean afflicts(SimNode node) {
        return mistake != null && mistake.node() == node && replicasOn(node).anyMatch(SimLeftOutDirectory::isDoubled);
    }

    private static boolean isDoubled(SimReplica replica) {
        var node = replica.node();
        return node.folders().stream().allMatch(folder -> node.disk().exists(folder.resolve(replica.name())));
    }

    /// The operator chooses only where no other replica can lead. That includes a restored topic, which is read to
    /// its end before it is deleted.
    private void chooseCopies(Mistake made) {
        cluster.world.after(1_000_000, () -> chooseCopies(made));
        var node = made.node();
        if (node.life().filter(SimLife::isOpen).isEmpty()) {
            return;
        }
        try {
            for (var replica : SimReplica.of(
                    cluster, MetadataImage.of(cluster.metadata.latest()).topics())) {
                if (replica.node() == node
                        && isDoubled(replica)
                        && replica.others().stream().noneMatch(SimReplica::isComplete)) {
                    cluster.world.count("copy of a log chosen by its operator");
                    node.kill();
                    node.disk()
                            .rename(
                                    made.folder().resolve(replica.name()),
                                    made.folder().resolve(replica.name() + ".stray999"));
                    node.disk().syncDirectory(made.folder());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// In every run the metadata must end with the true directory of each replica.
    @Override
    public Optional<String> unrest() {
        var state = cluster.metadata.latest();
        return SimReplica.all(cluster).stream()
                .filter(replica -> replica.node().folders().size() > 1)
                .filter(replica -> replica.log()
                        .filter(log -> !isRecorded(state, replica, log.directory()))
                        .isPresent())
                .map(replica -> "R10: the metadata do not know the directory of " + replica)
                .findFirst();
    }

    private static boolean isRecorded(MetadataState state, SimReplica replica, Path directory) {
        var node = replica.node();
        var id = node.directories().get(node.folders().indexOf(directory.getParent()));
        return state.replicaDirectories(node.id()).of(replica.id()).equals(Optional.of(id));
    }
}
