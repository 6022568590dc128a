package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.common.InvariantViolation;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.Operation;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The second part of some runs, after the cluster has come to rest: bits flip in the files of running brokers, reads
/// fail, and brokers crash while they repair. Some replica always keeps a good copy of each batch. Afterwards all
/// replicas must be sound and hold what was committed, without an operator (L3).
final class SimRot {
    /// Lower seeds have no such part, so that other sweeps and recorded seeds take no longer.
    static final long FIRST_SEED = 10_000_000;

    /// A wrong digit in these goes unnoticed, or costs the whole replica (docs/internals/formats.md).
    private static final Set<String> WITHOUT_CHECKSUM = Set.of(
            "partition.metadata",
            "clean-shutdown",
            "cleaner-offset",
            "leader-epoch-checkpoint",
            "log-start-offset",
            "cleaner-offset.deleted");

    private static final int STEPS = 60;
    private static final long SCRUB_MICROS = 1_500_000;
    private static final int SCRUBS_MAX = 60;
    private static final OffsetRange EVERYTHING = OffsetRange.of(0, Long.MAX_VALUE);

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final boolean isOn;
    private final List<Flip> flips = new ArrayList<>();
    private boolean hasBegun;
    private boolean isActive;

    private record Replica(SimNode node, TopicPartition id, Path directory, boolean compacted) {}

    private record Flip(Replica replica, Path file, OffsetRange offsets) {}

    SimRot(ClusterSim cluster, long seed) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("rot");
        this.isOn = isIn(seed);
    }

    /// An unclean election may give up the only good copy. Odd seeds have other faults of disks.
    static boolean isIn(long seed) {
        return seed >= FIRST_SEED && seed % 2 == 0 && !SimPlan.of(seed).unclean();
    }

    /// From then on no operator restarts a broker.
    boolean hasBegun() {
        return hasBegun;
    }

    /// Whether logs may be damaged, so that the oracle cannot read them.
    boolean isActive() {
        return isActive;
    }

    /// Returns whether this run has such a part. The cluster is at rest before and after it.
    boolean play(SimRest rest) {
        if (!isOn || cluster.partitionIds().stream().anyMatch(cluster::isLeftWithoutReplicas)) {
            return false;
        }
        hasBegun = true;
        isActive = true;
        try {
            for (var i = 0; i < STEPS; i++) {
                step();
                cluster.runFor(random.nextInt(random.nextBoolean() ? 10_000 : 400_000));
            }
            cluster.nodes().forEach(node -> node.disk().faults().calm());
            awaitSound();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        isActive = false;
        rest.awaitRest();
        return true;
    }

    private void step() throws IOException {
        var replicas = replicas();
        var replica = replicas.get(random.nextInt(replicas.size()));
        var node = replica.node();
        var faults = node.disk().faults();
        if (node.life().filter(SimLife::isOpen).isEmpty()) {
            return;
        }
        faults.spare(true);
        switch (random.nextInt(12)) {
            case 0 -> node.kill();
            case 1 -> node.stopCleanly();
            case 2 -> {
                // Without `fsync` a power failure may take records by itself.
                if (cluster.plan.durability() == Durability.FSYNC) {
                    faults.crashAt(faults.boundaries() + 1 + random.nextInt(40));
                    report(replica);
                }
            }
            case 3 -> {
                world.count("rot: read error");
                faults.failNth(Operation.READ, 1 + random.nextInt(10));
                report(replica);
            }
            case 4, 5 -> report(replica);
            case 6, 7 -> flipBesideBatches(replica);
            default -> flipInBatches(replica);
        }
        faults.spare(false);
    }

    private List<Replica> replicas() {
        var replicas = new ArrayList<Replica>();
        for (var topic : MetadataImage.of(cluster.metadata.latest()).topics()) {
            var compacted = cluster.plan.compacted() || !topic.id().equals(ClusterSim.TOPIC);
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.id(), partition.partition());
                for (var broker : partition.replicas()) {
                    var node = cluster.node(broker.value());
                    var directories = node.folders().stream()
                            .map(folder -> folder.resolve(topic.name() + "-" + id.partition()))
                            .toList();
                    var directory = directories.stream()
                            .filter(one -> node.disk().faults().hasCrashed()
                                    || node.disk().exists(one))
                            .findFirst();
                    replicas.add(new Replica(node, id, directory.orElse(directories.getFirst()), compacted));
                }
            }
        }
        return replicas;
    }

    /// As the scrubber does, or a reader.
    private static void report(Replica replica) {
        replica.node()
                .life()
                .filter(SimLife::isServing)
                .ifPresent(life -> life.after(0, () -> life.partitions().damaged(replica.id(), EVERYTHING)));
    }

    private Optional<Path> anyFile(Replica replica, Predicate<String> name) throws IOException {
        var disk = replica.node().disk();
        var files = new ArrayList<Path>();
        for (var found : disk.exists(replica.directory()) ? disk.list(replica.directory()) : List.<String>of()) {
            if (name.test(found) && disk.sizeBytes(replica.directory().resolve(found)) > 0) {
                files.add(replica.directory().resolve(found));
            }
        }
        return files.isEmpty() ? Optional.empty() : Optional.of(files.get(random.nextInt(files.size())));
    }

    private void flipBesideBatches(Replica replica) throws IOException {
        var file = anyFile(replica, name -> !name.endsWith(".log") && !WITHOUT_CHECKSUM.contains(name));
        if (file.isPresent()) {
            world.count("rot: bit in another file");
            flip(replica, file.get(), random.nextLong(replica.node().disk().sizeBytes(file.get())));
        }
    }

    private void flipInBatches(Replica replica) throws IOException {
        var file = anyFile(replica, name -> name.endsWith(".log")).orElse(null);
        if (file == null
                || flips.stream()
                        .anyMatch(flip ->
                                flip.replica().equals(replica) && flip.file().equals(file))) {
            return;
        }
        var bytes = ByteBuffer.wrap(replica.node().disk().content(file));
        var chosen = random.nextInt(bytes.limit());
        var start = 0;
        while (start + RecordBatch.at(bytes, start).sizeBytes() <= chosen) {
            start += RecordBatch.at(bytes, start).sizeBytes();
        }
        var batch = RecordBatch.at(bytes, start);
        var flip = new Flip(replica, file, OffsetRange.of(batch.baseOffset(), batch.nextOffset()));
        // The fields that the CRC leaves out get more than their share.
        var position = random.nextInt(3) == 0 ? start + random.nextInt(BatchFormat.ATTRIBUTES_AT) : chosen;
        // A batch that moves within a gap of a compacted log cannot be told from a sound one.
        var mayMoveUnseen = replica.compacted() && position - start < Long.BYTES;
        if (leavesAGoodCopy(flip) && !mayMoveUnseen) {
            world.count("rot: bit in a batch");
            flips.add(flip);
            flip(replica, file, position);
        }
    }

    /// The repair of a compacted log may need more than the damaged batches, so one of its replicas stays sound.
    private boolean leavesAGoodCopy(Flip next) {
        var replica = next.replica();
        var earlier = flips.stream()
                .filter(flip -> flip.replica().id().equals(replica.id()))
                .toList();
        var damaged = Stream.concat(earlier.stream(), Stream.of(next))
                .filter(flip -> replica.compacted() || flip.offsets().overlaps(next.offsets()))
                .map(flip -> flip.replica().node())
                .distinct();
        return damaged.count()
                < replicas().stream()
                        .filter(one -> one.id().equals(replica.id()))
                        .count();
    }

    private void flip(Replica replica, Path file, long position) throws IOException {
        replica.node().disk().flipBit(file, position * Byte.SIZE + random.nextInt(Byte.SIZE));
        world.note("rot", replica.node().number(), 0, position);
        world.say(() -> "rot on " + replica.node() + ": " + file + " has a wrong bit in byte " + position);
    }

    private void awaitSound() {
        var problem = Optional.<String>empty();
        for (var i = 0; i < SCRUBS_MAX; i++) {
            replicas().forEach(SimRot::report);
            cluster.runFor(SCRUB_MICROS);
            problem = replicas().stream().flatMap(one -> problem(one).stream()).findFirst();
            if (problem.isEmpty()) {
                return;
            }
        }
        throw new ClusterOracle.Violation("L3: not repaired: " + problem.orElseThrow());
    }

    private static Optional<String> problem(Replica replica) {
        var life = replica.node().life().filter(SimLife::isOpen);
        var view = life.flatMap(one -> one.view(replica.id())).orElseGet(PartitionView.Closed::new);
        var problem = switch (view) {
            case PartitionView.Leading leading -> problem(leading.log());
            case PartitionView.Following following -> problem(following.log());
            case PartitionView.Opening _, PartitionView.Failed _, PartitionView.Closed _ ->
                Optional.of(view.toString());
        };
        return problem.map(what -> replica.directory() + " on " + replica.node() + ": " + what);
    }

    private static Optional<String> problem(PartitionLog log) {
        var wrong = new ArrayList<String>();
        var next = new long[] {-1};
        try {
            LogContent.forEachBatch(
                    log, log.logStartOffset().value(), log.logEndOffset().value(), batch -> {
                        var epoch = log.epochAt(new Offset(batch.baseOffset()));
                        if (!batch.crcIsValid()
                                || epoch.filter(known -> known.value() != batch.leaderEpoch())
                                        .isPresent()
                                || (!log.config().compacted() && next[0] >= 0 && batch.baseOffset() != next[0])) {
                            wrong.add("the batch at offset " + batch.baseOffset() + " is wrong");
                        }
                        next[0] = batch.nextOffset();
                    });
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException | InvariantViolation e) {
            wrong.add(e.toString());
        }
        return wrong.stream().findFirst();
    }
}
