package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.JournalReplay;
import io.weirlog.log.StoredLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.directory.StoredDirectory;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.simulation.FlippedBatches.Stored;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/// Lets one broker come back with less than it had synced ([Fault#LOSSES]). Half of the time all brokers end with it,
/// and it returns first.
///
/// A run has one such loss, so another replica has the records. The loss is one that the product promises to notice:
/// the log ends below its saved watermark, or the directory's generation is below the recorded one.
final class SimLosses implements Activity {
    /// The longest time for which the other brokers stay away.
    private static final int AWAY_MICROS_MAX = 3_500_000;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final List<Harmed> harmed = new ArrayList<>();
    private Optional<SimNode> victim = Optional.empty();

    /// A snapshot of a running broker's disks.
    private record Copy(SimNode node, List<UUID> directories, FaultyStorage disk, List<Replica> replicas) {}

    /// @param end of its log in the snapshot
    private record Replica(TopicPartition id, Path folder, Path directory, Offset end) {}

    /// @param before the broker's disks just before the loss
    private record Harmed(SimNode node, Replica replica, FaultyStorage before, List<Stored> flipped) {}

    SimLosses(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("losses");
    }

    @Override
    public void start() {
        cluster.plan.among(Fault.LOSSES).stream()
                .filter(kind -> kind != Fault.DIRECTORY_LEFT_OUT)
                .forEach(kind -> world.after(scaled(1_000_000 + random.nextInt(3_000_000)), () -> copy(kind)));
    }

    private long scaled(long micros) {
        return cluster.plan.scaled(micros);
    }

    boolean haveHit(SimNode node) {
        return victim.filter(node::equals).isPresent();
    }

    /// Repeats until a loss has happened, or the faults end.
    private void copy(Fault kind) {
        var node = cluster.node(1 + random.nextInt(cluster.plan.nodes()));
        strikeLater(kind, new Copy(node, node.directories(), snapshot(node), replicasOn(node)));
    }

    /// A copy that is not outdated yet gets more time.
    private void strikeLater(Fault kind, Copy copy) {
        world.after(copy.replicas().isEmpty() ? 100_000 : scaled(1_200_000 + random.nextInt(1_500_000)), () -> {
            try {
                if (world.nowMicros() + scaled(AWAY_MICROS_MAX) < cluster.plan.calmMicros() && !strike(kind, copy)) {
                    if (copy.replicas().isEmpty() || random.nextInt(3) == 0) {
                        copy(kind);
                    } else {
                        strikeLater(kind, copy);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private FaultyStorage snapshot(SimNode node) {
        return node.disk().recoverAs(LossMode.ALL_KEPT, random.nextLong());
    }

    private List<Replica> replicasOn(SimNode node) {
        var replicas = new ArrayList<Replica>();
        for (var topic : SimReplica.lastingTopics(cluster)) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.id(), partition.partition());
                view(node, id)
                        .flatMap(PartitionView::openLog)
                        .ifPresent(log -> node.folders().stream()
                                .filter(log.directory()::startsWith)
                                .forEach(folder ->
                                        replicas.add(new Replica(id, folder, log.directory(), log.logEndOffset()))));
            }
        }
        return replicas;
    }

    private static Optional<PartitionView> view(SimNode node, TopicPartition id) {
        return node.life().flatMap(life -> life.view(id));
    }

    /// @return whether something was lost
    private boolean strike(Fault kind, Copy copy) throws IOException {
        var node = copy.node();
        if (!node.isRunning()
                || copy.replicas().isEmpty()
                || !node.directories().equals(copy.directories())
                || !cluster.rot.flips.canDoWithout(node)) {
            return false;
        }
        end(node);
        var done = kind == Fault.OLDER_DISK ? putDiskBack(copy) : harmReplica(kind, copy);
        done.ifPresent(what -> lost(kind, node, what));
        return done.isPresent();
    }

    /// Notes the loss of a stopped broker, and may let that broker return before all others.
    void lost(Fault kind, SimNode node, String what) {
        victim = Optional.of(node);
        world.tookEffect(kind);
        world.note(what, node.number(), 0, 0);
        world.say(() -> "loss on " + node + ": " + what);
        if (random.nextBoolean()) {
            returnFirst(node);
        }
    }

    void end(SimNode node) {
        if (cluster.plan.durability() == Durability.FSYNC && random.nextBoolean()) {
            node.crash();
        } else {
            node.kill();
        }
    }

    /// Most often it returns once all are fenced: otherwise it merely drops out of the in-sync sets.
    private void returnFirst(SimNode first) {
        var firstMicros = random.nextInt(4) == 0 ? 50_000 : cluster.plan.sessionMillis() * 1000 + 400_000;
        for (var node : cluster.nodes()) {
            node.stayAway(true);
            end(node);
            world.after(node == first ? firstMicros : firstMicros + 100_000 + random.nextInt(1_000_000), () -> {
                if (!cluster.isCalm()) {
                    node.stayAway(false);
                    startIfDown(node);
                }
            });
        }
    }

    /// [SimFaults] starts the brokers now, and [SimLastFault] may keep them away again.
    @Override
    public void calm() {
        cluster.nodes().forEach(node -> node.stayAway(false));
    }

    private static void startIfDown(SimNode node) {
        if (!node.isRunning()) {
            node.start();
        }
    }

    private Optional<String> putDiskBack(Copy copy) throws IOException {
        var node = copy.node();
        var recorded = cluster.metadata.latest().generations(node.id());
        for (var i = 0; i < node.folders().size(); i++) {
            var generation = new StoredDirectory(copy.disk(), node.folders().get(i)).generation();
            if (generation < recorded.getOrDefault(node.directories().get(i), 0L)) {
                cluster.wiped();
                node.putBack(copy.disk());
                return Optional.of("its disks are back at generation " + generation);
            }
        }
        return Optional.empty();
    }

    private Optional<String> harmReplica(Fault kind, Copy copy) throws IOException {
        var disk = copy.node().disk();
        // Most often one of the topic that the oracle watches closely.
        var watched = copy.replicas().stream()
                .filter(each -> each.id().topicId().equals(ClusterSim.TOPIC))
                .toList();
        var candidates = watched.isEmpty() || random.nextInt(4) == 0 ? copy.replicas() : watched;
        var replica = candidates.get(random.nextInt(candidates.size()));
        var directory = replica.directory();
        var saved = new StoredDirectory(disk, replica.folder()).savedWatermark(replica.id());
        if (saved.isEmpty() || !disk.exists(directory)) {
            return Optional.empty();
        }
        var before = snapshot(copy.node());
        var flipped = cluster.rot.flips.leftIn(
                new SimReplica(cluster, copy.node(), replica.id(), String.valueOf(directory.getFileName())));
        Optional<String> done = Optional.empty();
        if (kind == Fault.LOST_FOLDER) {
            remove(disk, replica.directory());
            done = Optional.of(directory + " is gone");
        } else if (kind == Fault.SHORT_SEGMENT) {
            done = !flipped.isEmpty()
                    ? done
                    : new StoredLog(disk, directory).shortenBefore(saved.get().value(), random);
        } else if (replica.end().isBefore(saved.get())) {
            replace(disk, replica.directory(), copy.disk());
            done = Optional.of(directory + " is back at offset " + replica.end());
        }
        if (done.isPresent() && disk.exists(directory) && isHidden(directory, before, disk, saved.get())) {
            world.count("loss above the saved watermark taken back");
            replace(disk, replica.directory(), before);
            return Optional.empty();
        }
        done.ifPresent(_ -> harmed.add(new Harmed(copy.node(), replica, before, flipped)));
        return done;
    }

    /// Whether the journal restores all records that a start knows of, but not all that were lost. Only the controller
    /// can notice such a loss, and only if another replica returns in time: see [SimComparisons].
    private static boolean isHidden(Path directory, FaultyStorage before, FaultyStorage after, Offset saved)
            throws IOException {
        var log = new StoredLog(after, directory).afterReplay();
        var whole = new StoredLog(before, directory).afterReplay();
        var end = log.endAfterRepairFrom(whole);
        return end >= Math.max(saved.value(), log.recordedSyncedEnd()) && end < whole.end();
    }

    private static void remove(FaultyStorage disk, Path directory) throws IOException {
        if (disk.exists(directory)) {
            for (var name : disk.list(directory)) {
                disk.delete(directory.resolve(name));
            }
            disk.syncDirectory(directory);
            disk.delete(directory);
            disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
        }
    }

    static void replace(FaultyStorage disk, Path directory, FaultyStorage source) throws IOException {
        remove(disk, directory);
        disk.createDirectories(directory);
        for (var name : source.list(directory)) {
            var file = directory.resolve(name);
            try (var out = disk.openForWrite(file)) {
                out.write(0, ByteBuffer.wrap(source.content(file)));
                out.syncData();
            }
        }
        disk.syncDirectory(directory);
        disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
    }

    /// A replica that serves again has got over its loss. The operator's copy is outdated from then on, and later
    /// damage is for the brokers to repair.
    void look(SimLife life) {
        harmed.removeIf(each -> each.node().number() == life.number()
                && life.serves(each.replica().id()));
    }

    /// Returns the damaged batches in the copies that the operator may still restore.
    Stream<Stored> flippedInCopies() {
        return harmed.stream().flatMap(each -> each.flipped().stream());
    }

    /// Whether a log of this broker is out of service because of its loss.
    boolean afflicts(SimNode node) {
        return outOfService(node).findAny().isPresent();
    }

    private Stream<Harmed> outOfService(SimNode node) {
        return harmed.stream()
                .filter(each -> each.node() == node)
                .filter(each ->
                        view(node, each.replica().id()).orElse(null) instanceof PartitionView.Failed(var _, var message)
                                && message.contains("damaged"));
    }

    boolean needsRemedy(SimNode node) {
        return outOfService(node).anyMatch(this::isLastComplete);
    }

    /// What an operator does once this running broker is stopped. The last complete replica stays out of service, so
    /// the operator restores that one. All others must recover without help.
    Runnable remedyFor(SimNode node) {
        var needed = outOfService(node).filter(this::isLastComplete).toList();
        return () -> needed.forEach(each -> {
            world.count("lost log restored by its operator");
            try {
                // A single partition of a crashed node is complete only after a start on the copy.
                JournalReplay.run(each.before(), each.replica().folder(), false);
                replace(node.disk(), each.replica().directory(), each.before());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private boolean isLastComplete(Harmed each) {
        var image = MetadataImage.of(cluster.metadata.latest())
                .partition(each.replica().id())
                .orElseThrow();
        return Stream.concat(image.inSyncReplicas().stream(), image.eligibleLeaderReplicas().stream())
                .allMatch(each.node().id()::equals);
    }
}
