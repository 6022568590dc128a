package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.StoredLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Damages files of stopped brokers: indexes, snapshots of producers, and the synced end of logs. Brokers must
/// rebuild the former (X2, P2) and fetch the latter again (L3). Batches are damaged once for each partition at
/// most, so that another replica has them.
///
/// The disk faults of this class, [SimRot] and [SimLosses] leave out the cases that the product does not promise to
/// survive, or that the oracles cannot follow:
///
/// - the loss of the last good (with `fsync`, synced) copy of a batch, or of a compacted log's last sound replica
/// - the loss of both copies of a text file or of a tiered log's snapshot, or of both slots of `synced-offset`
/// - in runs with moves, a wrong bit during a move or beside another damaged replica: only known damage stops a move
/// - a loss above the saved watermark and the recorded generation, which a start cannot notice
/// - a wrong bit beyond the synced offset, where the log is cut, unless another replica is sure to stay complete and
///   sound
/// - a wrong base offset beside a gap or at an end of a compacted segment, which may go unnoticed
/// - a read error while a start reads the data directory itself, which counts as a failed disk
/// - the election after a power failure, outside the main topic or in runs that exclude unclean elections
/// - bits in the files of a running repair or compaction, in a directory's own files after a loss, and in a topic that
///   gets deleted
///
/// The simulated operator restarts a broker after a failed write, directory or journal, and restores the last complete
/// replica from a copy if that has lost its log.
final class SimDamage implements Activity {

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final boolean isOn;
    private final List<Backup> backups = new ArrayList<>();
    private final Set<TopicPartition> damagedOnce = new HashSet<>();

    private record Replica(SimNode node, TopicPartition id, Path directory) {}

    /// The files of a replica just before its batches were damaged, by name.
    private record Backup(Replica replica, Map<String, ByteBuffer> files) {}

    SimDamage(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("damage");
        this.isOn = cluster.plan.has(Fault.DAMAGED_INDEX)
                || cluster.plan.has(Fault.DAMAGED_SNAPSHOT)
                || cluster.plan.has(Fault.DAMAGED_TAIL);
    }

    /// Stops a broker now and then, also in runs whose other faults stop none.
    @Override
    public void start() {
        if (!isOn) {
            return;
        }
        world.after(cluster.plan.scaled(2_000_000 + random.nextInt(5_000_000)), () -> {
            if (cluster.isCalm()) {
                return;
            }
            start();
            var node = cluster.node(1 + random.nextInt(cluster.plan.nodes()));
            if (random.nextBoolean()) {
                node.stopCleanly();
            } else {
                node.kill();
            }
        });
    }

    /// To be called when a life has ended, before the next one begins.
    void stopped(SimNode node) {
        if (!isOn || cluster.isCalm()) {
            return;
        }
        try {
            for (var replica : replicasOn(node)) {
                damage(replica);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Replica> replicasOn(SimNode node) {
        var replicas = new ArrayList<Replica>();
        for (var topic : SimReplica.lastingTopics(cluster)) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.id(), partition.partition());
                node.folders().stream()
                        .map(folder -> folder.resolve(topic.name() + "-" + id.partition()))
                        .filter(node.disk()::exists)
                        .forEach(directory -> replicas.add(new Replica(node, id, directory)));
            }
        }
        return replicas;
    }

    private void damage(Replica replica) throws IOException {
        var log = new StoredLog(replica.node().disk(), replica.directory());
        if (cluster.plan.has(Fault.DAMAGED_INDEX) && random.nextBoolean()) {
            note(Fault.DAMAGED_INDEX, replica, log.damageIndex(random));
        }
        if (cluster.plan.has(Fault.DAMAGED_INDEX) && random.nextBoolean()) {
            note(Fault.DAMAGED_INDEX, replica, log.damageTransactionIndex(random));
        }
        if (cluster.plan.has(Fault.DAMAGED_SNAPSHOT)
                && !(isTiered(replica) && cluster.rot.failsReads(replica.node()))
                && random.nextBoolean()) {
            note(Fault.DAMAGED_SNAPSHOT, replica, log.damageSnapshot(random, isTiered(replica)));
        }
        if (cluster.plan.has(Fault.DAMAGED_TAIL) && random.nextInt(3) == 0 && !damagedOnce.contains(replica.id())) {
            var backup = backUp(replica);
            var done = log.damageTail(random);
            done.ifPresent(_ -> {
                backups.add(backup);
                damagedOnce.add(replica.id());
            });
            note(Fault.DAMAGED_TAIL, replica, done);
        }
    }

    private boolean isTiered(Replica replica) {
        return cluster.isTiered(replica.id());
    }

    private void note(Fault kind, Replica replica, Optional<String> done) {
        done.ifPresent(what -> {
            world.tookEffect(kind);
            world.note(what, replica.node().number(), 0, 0);
            world.say(() -> "damage on " + replica.node() + ": " + what);
        });
    }

    /// The next start empties the journal, so the copy must include its appends.
    private static Backup backUp(Replica replica) throws IOException {
        var disk = new StoredLog(replica.node().disk(), replica.directory())
                .afterReplay()
                .disk();
        var files = new TreeMap<String, ByteBuffer>();
        for (var name : disk.list(replica.directory())) {
            files.put(name, ByteBuffer.wrap(disk.content(replica.directory().resolve(name))));
        }
        return new Backup(replica, files);
    }

    /// The operator's copy is outdated once the replica serves again.
    void look(SimLife life) {
        backups.removeIf(backup -> backup.replica().node().number() == life.number()
                && life.serves(backup.replica().id()));
    }

    /// Whether this broker may have a damaged end that it has not noticed yet.
    boolean isPendingOn(SimNode node) {
        return backups.stream().anyMatch(backup -> backup.replica().node() == node);
    }

    /// Whether a log of this broker is out of service because it is damaged.
    boolean afflicts(SimNode node) {
        return damagedOn(node).findAny().isPresent();
    }

    boolean needsRemedy(SimNode node) {
        return damagedOn(node).anyMatch(backup -> isLast(backup.replica()));
    }

    private Stream<Backup> damagedOn(SimNode node) {
        return backups.stream()
                .filter(backup -> backup.replica().node() == node)
                .filter(backup -> node.life()
                                        .flatMap(life ->
                                                life.view(backup.replica().id()))
                                        .orElse(null)
                                instanceof PartitionView.Failed(var _, var message)
                        && message.contains("damaged"));
    }

    /// An operator kills a broker. The last complete replica stays out of service if it is damaged, so the
    /// operator restores that one from a copy. All others must recover without help.
    void killAndRestore(SimNode node) {
        var needed = damagedOn(node).filter(backup -> isLast(backup.replica())).toList();
        node.kill();
        try {
            for (var backup : needed) {
                world.count("damaged log restored by its operator");
                world.say(() -> node + " gets " + backup.replica().directory() + " back from a copy");
                restore(node.disk(), backup.replica().directory(), backup.files());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isLast(Replica replica) {
        var image = MetadataImage.of(cluster.metadata.latest())
                .partition(replica.id())
                .orElseThrow();
        return Stream.concat(image.inSyncReplicas().stream(), image.eligibleLeaderReplicas().stream())
                .allMatch(replica.node().id()::equals);
    }

    private static void restore(FaultyStorage disk, Path directory, Map<String, ByteBuffer> files) throws IOException {
        for (var name : disk.list(directory)) {
            disk.delete(directory.resolve(name));
        }
        for (var file : files.entrySet()) {
            try (var out = disk.openForWrite(directory.resolve(file.getKey()))) {
                out.write(0, file.getValue().duplicate());
                out.syncData();
            }
        }
        disk.syncDirectory(directory);
    }
}
