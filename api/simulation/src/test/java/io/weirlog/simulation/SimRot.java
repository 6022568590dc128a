package io.weirlog.simulation;

import static io.weirlog.log.fault.Operation.READ;

import io.weirlog.common.Durability;
import io.weirlog.log.StoredLog;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.BatchFormat;
import io.weirlog.simulation.FlippedBatches.Stored;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// Flips bits in the files of running and stopped brokers, and fails their reads, among all other faults of a run.
/// Brokers must find the damage and repair it without an operator (L3).
final class SimRot implements Activity {
    final FlippedBatches flips;
    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final List<Fault> kinds;
    private final int everyMicros;
    /// The closed logs that have kept a flip beyond their synced offset, because another replica was complete.
    private final Set<SimReplica> dispensable = new LinkedHashSet<>();

    SimRot(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("rot");
        this.flips = new FlippedBatches(cluster);
        this.kinds = cluster.plan.among(Fault.ROT);
        this.everyMicros = 40_000 + random.nextInt(400_000);
    }

    @Override
    public void start() {
        if (kinds.isEmpty() || cluster.isCalm()) {
            return;
        }
        world.after(1 + random.nextInt(2 * everyMicros), () -> {
            if (!cluster.isCalm()) {
                start();
                strike(any(kinds), any(SimReplica.all(cluster)), false);
            }
        });
    }

    /// Whether each damaged batch keeps a good copy if this node loses its page cache.
    boolean mayLosePower(SimNode node) {
        return cluster.plan.durability() == Durability.FSYNC
                || !cluster.plan.has(Fault.BATCH_BITS)
                || (!isAnyCrashing() && flips.canDoWithout(node));
    }

    private boolean isAnyCrashing() {
        return cluster.nodes().stream().anyMatch(each -> each.disk().faults().hasCrashed());
    }

    /// See [Ambush#ROT_AFTER_ROLL].
    void strikeRolledSegment() {
        strike(Fault.BATCH_BITS, any(SimReplica.ofMainTopic(cluster)), true);
    }

    private void strike(Fault kind, SimReplica replica, boolean afterRoll) {
        var node = replica.node();
        if (isAnyCrashing()) {
            return; // That life ends with the event that is running.
        }
        if (kind == Fault.READ_ERRORS) {
            if (failsReads(node)) {
                failRead(node);
            }
            return;
        }
        boolean flipped;
        try (var _ = node.disk().faults().spared()) {
            flipped = kind == Fault.BATCH_BITS ? flipInBatch(replica, afterRoll) : flipInOtherFile(replica);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (flipped) {
            world.tookEffect(kind);
        }
        if (flipped && replica.log().isEmpty()) {
            takeBackTornEnds(replica);
        }
        // Only a start reads most of the other files.
        if (flipped && random.nextInt(kind == Fault.OTHER_BITS ? 4 : 12) == 0) {
            restartSoon(node);
        }
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /// An unreadable copy of a damaged file leaves no good one, so each broker gets only one of the two faults.
    boolean failsReads(SimNode node) {
        return cluster.plan.has(Fault.READ_ERRORS)
                && (!(cluster.plan.has(Fault.OTHER_BITS) || cluster.plan.has(Fault.DAMAGED_SNAPSHOT))
                        || (node.number() + everyMicros) % 2 == 0);
    }

    private void failRead(SimNode node) {
        var nth = 1 + random.nextInt(30);

        world.say(() -> "rot on " + node + ": read " + nth + " fails");
        node.disk().faults().failNth(READ, nth);
    }

    private void restartSoon(SimNode node) {
        world.after(random.nextInt(100_000), () -> {
            if (cluster.isCalm()) {
                return;
            }
            if (random.nextBoolean()) {
                node.stopCleanly();
            } else {
                node.kill();
            }
        });
    }

    /// Any file of the replica but its segments, or of its data directory.
    private boolean flipInOtherFile(SimReplica replica) throws IOException {
        var node = replica.node();
        var directory = replica.directory().filter(_ -> random.nextInt(6) > 0);
        // The saved watermarks are the only evidence of a loss.
        if (directory.isEmpty() && cluster.losses.haveHit(node)) {
            return false;
        }
        var files = node.disk().files(directory.orElseGet(() -> any(node.folders()))).stream()
                .filter(file -> !StoredLog.holdsBatches(file))
                .toList();
        if (files.isEmpty()) {
            return false;
        }
        // Each kind of file gets the same share, however many indexes there are.
        var kind = any(files.stream().map(SimRot::kindOf).distinct().toList());
        var file = any(files.stream().filter(each -> kindOf(each).equals(kind)).toList());
        if (mayBeLastCopy(replica, file)) {
            return false;
        }
        if (StoredLog.isText(file)) {
            StoredLog.writeBackCopy(node.disk(), file);
        }
        var sizeBytes = node.disk().sizeBytes(file);
        if (sizeBytes > 0) {
            flip(node, file, random.nextLong(sizeBytes * Byte.SIZE), "bit in " + kind);
        }
        return sizeBytes > 0;
    }

    /// Some files have two copies of their content, of which one must stay good.
    private boolean mayBeLastCopy(SimReplica replica, Path file) throws IOException {
        var node = replica.node();
        if (StoredLog.isText(file)) {
            return failsReads(node) || !StoredLog.hasSoundCopy(node.disk(), file);
        }
        if (StoredLog.isSnapshot(file)) {
            return cluster.isTiered(replica.id()) && (failsReads(node) || !StoredLog.hasSoundTwin(node.disk(), file));
        }
        // Only the newer slot may tell a damaged end from a torn one.
        return (file.endsWith("synced-offset") && cluster.damage.isPendingOn(node)) || mayLackSlot(node, file);
    }

    /// A power failure brings a damaged slot back if the write that replaced it was not synced.
    private static boolean mayLackSlot(SimNode node, Path file) throws IOException {
        if (StoredLog.hasLostSlot(node.disk(), file)) {
            return true;
        }
        var durable = node.disk().recoverAs(LossMode.ALL_LOST, 0);
        return durable.exists(file) && StoredLog.hasLostSlot(durable, file);
    }

    private static String kindOf(Path file) {
        var name = String.valueOf(file.getFileName());
        return Character.isDigit(name.charAt(0)) ? name.substring(name.indexOf('.')) : name;
    }

    private boolean flipInBatch(SimReplica replica, boolean afterRoll) throws IOException {
        var node = replica.node();
        var directory = replica.directory();
        var files = directory.isEmpty()
                ? List.<Path>of()
                : new StoredLog(node.disk(), directory.get()).segments(0, Long.MAX_VALUE);
        if (afterRoll) {
            files = files.reversed().stream().skip(1).limit(1).toList();
        }
        var batches = files.isEmpty() ? List.<Stored>of() : flips.batches(node, any(files));
        if (batches.isEmpty()) {
            return false;
        }
        // Readers, followers and retention meet the last batch most often.
        var index = afterRoll || random.nextInt(4) == 0 ? batches.size() - 1 : random.nextInt(batches.size());
        var stored = batches.get(index);
        var sizeBytes = stored.bytes().limit();
        // The fields that the CRC leaves out get more than their share.
        var bit = random.nextInt(
                Byte.SIZE * (afterRoll || random.nextInt(3) == 0 ? BatchFormat.ATTRIBUTES_AT : sizeBytes));
        var sound = ByteBuffer.allocate(sizeBytes).put(0, stored.bytes(), 0, sizeBytes);
        var flip = FlippedBatch.of(replica, sound, bit);
        if (stored.flip().isPresent()
                || !stored.batch().crcIsValid()
                || (replica.isCompacted() && bit < Long.SIZE && !touchesBothNeighbours(batches, index))
                || !flips.leavesGoodCopy(flip)) {
            return false;
        }
        flips.add(flip);
        flip(node, stored.file(), (long) stored.position() * Byte.SIZE + bit, "bit in a batch");
        return true;
    }

    /// A batch that moves within a gap of a compacted log cannot be told from a sound one (docs/internals/formats.md).
    private static boolean touchesBothNeighbours(List<Stored> batches, int index) {
        var batch = batches.get(index).batch();
        return index > 0
                && index < batches.size() - 1
                && batches.get(index - 1).batch().nextOffset() == batch.baseOffset()
                && batches.get(index + 1).batch().baseOffset() == batch.nextOffset();
    }

    private void flip(SimNode node, Path file, long bit, String what) throws IOException {
        node.disk().flipBit(file, bit);
        world.count("disk fault: " + what);
        world.note("rot", node.number(), 0, bit);
        world.say(() -> "rot on " + node + ": " + file + " has a wrong bit " + bit % 8 + " in byte " + bit / 8);
    }

    void beforeStart(SimNode node) {
        if (flips.haveHit(node)) {
            SimReplica.all(cluster).stream()
                    .filter(replica -> replica.node() == node)
                    .forEach(this::takeBackTornEnds);
        }
    }

    /// The other replicas may stop being complete before a damaged log is opened. For example, a follower that restarts
    /// leaves the in-sync set while its dead leader is not fenced yet.
    void metadataChanged() {
        for (var replica : List.copyOf(dispensable)) {
            if (replica.log().isPresent() || !SimReplica.all(cluster).contains(replica)) {
                dispensable.remove(replica);
            } else if (replica.others().stream().noneMatch(SimReplica::isComplete)
                    && !replica.node().disk().faults().hasCrashed()) {
                dispensable.remove(replica);
                takeBackTornEnds(replica);
            }
        }
    }

    /// Whether no other replica needs this one's batches, and one of them stays complete.
    private boolean isDispensable(SimReplica replica) {
        var others = replica.others();
        return others.stream().allMatch(other -> flips.leftIn(other).isEmpty())
                && others.stream()
                        .anyMatch(other -> other.isComplete()
                                && !failsReads(other.node())
                                && !cluster.losses.haveHit(other.node()));
    }

    /// Takes back the flips beyond the recorded synced offset of a log that is about to be opened, unless another
    /// replica can take its place. Recovery cuts the log there, with the sound batches that follow.
    private void takeBackTornEnds(SimReplica replica) {
        var disk = replica.node().disk();
        try (var _ = disk.faults().spared()) {
            for (var stored : flips.leftIn(replica)) {
                var log = new StoredLog(disk, replica.directory().orElseThrow());
                if (stored.batch().baseOffset() < log.recordedSyncedEnd()) {
                    continue;
                }
                if (isDispensable(replica)) {
                    world.count("bit beyond the recorded synced offset kept");
                    if (cluster.plan.has(Fault.FULL_DISK)) {
                        cluster.comparisons.expectShort(replica);
                    } else {
                        dispensable.add(replica);
                    }
                } else {
                    world.count("bit beyond the recorded synced offset taken back");
                    world.say(() -> "rot on " + replica + ": " + stored.batch() + " is sound again");
                    var bit = stored.flip().orElseThrow().bit();
                    disk.flipBit(stored.file(), (long) stored.position() * Byte.SIZE + bit);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
