package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.StoredLog;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Knows each bit that has flipped in a batch. It reads segments as they were written, and guards the premise of all
/// checks: one good copy of each committed record exists.
///
/// It reads the files and not the logs, so that the oracle never reports damage to a broker.
final class FlippedBatches {
    /// These ingredients move replicas between brokers.
    private static final List<Ingredient> MOVES =
            List.of(Operation.BROKER_MOVES, Operation.BALANCING, Fault.CRASH_AROUND_MOVE);

    private final ClusterSim cluster;
    private final List<FlippedBatch> flips = new ArrayList<>();

    /// A batch in a segment.
    ///
    /// @param bytes as they were written
    /// @param flip present if the file has other bytes now
    record Stored(Path file, int position, ByteBuffer bytes, Optional<FlippedBatch> flip) {
        RecordBatch batch() {
            return RecordBatch.at(bytes, 0);
        }
    }

    /// What another replica has of a flipped batch.
    enum Copy {
        GOOD,
        /// The replica is complete and sound, but does not hold the batch safely.
        ABSENT,
        /// The replica is complete, and the same batch is damaged there.
        DAMAGED,
        /// The replica is incomplete, out of service, or has other damage that hinders a repair.
        UNUSABLE
    }

    FlippedBatches(ClusterSim cluster) {
        this.cluster = cluster;
    }

    void add(FlippedBatch flip) {
        flips.add(flip);
    }

    /// Whether this broker may ever have sent a damaged batch.
    boolean haveHit(SimNode node) {
        return flips.stream().anyMatch(flip -> flip.replica().node() == node);
    }

    /// The batches of a segment, up to a torn end.
    List<Stored> batches(SimNode node, Path file) throws IOException {
        return batches(node, file, ByteBuffer.wrap(node.disk().content(file)));
    }

    List<Stored> batches(SimNode node, Path file, ByteBuffer segment) {
        var own = flips.stream().filter(flip -> flip.replica().node() == node).toList();
        var found = new ArrayList<Stored>();
        for (var at = 0; at + BatchFormat.HEADER_BYTES <= segment.limit(); ) {
            // A batch that was written twice looks like its twin with a wrong base offset, but it continues the log.
            var base = segment.getLong(at);
            var continues = !found.isEmpty() && found.getLast().batch().nextOffset() == base;
            var flip = find(own, file, segment, at)
                    .filter(match -> !continues || match.batch().baseOffset() == base);
            var sizeBytes = flip.isPresent()
                    ? flip.get().sound().limit()
                    : RecordBatch.at(segment, at).sizeBytes();
            if (sizeBytes < BatchFormat.HEADER_BYTES || sizeBytes > segment.limit() - at) {
                break;
            }
            found.add(new Stored(file, at, flip.isPresent() ? flip.get().sound() : segment.slice(at, sizeBytes), flip));
            at += sizeBytes;
        }
        return found;
    }

    private static Optional<FlippedBatch> find(List<FlippedBatch> flips, Path file, ByteBuffer segment, int position) {
        for (var flip : flips) {
            if (flip.isAt(segment, position)
                    && file.getName(1).toString().equals(flip.replica().name())) {
                return Optional.of(flip);
            }
        }
        return Optional.empty();
    }

    /// Visits the batches of a log that have offsets in a range, as they were written.
    void forEach(SimNode node, PartitionLog log, long from, long upTo, Consumer<RecordBatch> visitor)
            throws IOException {
        if (from >= upTo) {
            return;
        }
        for (var file : new StoredLog(node.disk(), log.directory()).segments(from, upTo)) {
            for (var stored : batches(node, file)) {
                var batch = stored.batch();
                if (batch.nextOffset() > from && batch.baseOffset() < upTo) {
                    check(batch.crcIsValid(), "L3: %s has written a damaged batch to %s", node, file);
                    visitor.accept(batch);
                }
            }
        }
    }

    /// The damaged batches that a replica has now. Deleted records do not count.
    List<Stored> leftIn(SimReplica replica) {
        var disk = replica.node().disk();
        if (flips.stream().noneMatch(flip -> flip.replica().equals(replica))) {
            return List.of();
        }
        var start = replica.log().map(log -> log.logStartOffset().value()).orElse(0L);
        var left = new ArrayList<Stored>();
        try (var _ = disk.faults().spared()) {
            for (var directory : replica.directory().stream().toList()) {
                for (var file : new StoredLog(disk, directory).segments(0, Long.MAX_VALUE)) {
                    batches(replica.node(), file).stream()
                            .filter(stored ->
                                    stored.flip().isPresent() && stored.batch().nextOffset() > start)
                            .forEach(left::add);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return left;
    }

    /// Whether the premise still holds after this flip.
    boolean leavesGoodCopy(FlippedBatch flip) {
        var replica = flip.replica();
        // A move drops replicas without asking which of them is sound.
        if (MOVES.stream().anyMatch(cluster.plan::has)
                && (replica.image().reassignment().isPresent()
                        || replica.others().stream()
                                .anyMatch(other -> !leftIn(other).isEmpty()))) {
            return false;
        }
        return canHeal(flip, replica.others().stream());
    }

    /// Whether the premise still holds after this broker has lost its logs. An operator's copy brings its
    /// damaged batches back, so they count too.
    boolean canDoWithout(SimNode node) {
        return Stream.concat(
                        SimReplica.all(cluster).stream().flatMap(replica -> leftIn(replica).stream()),
                        cluster.losses.flippedInCopies())
                .flatMap(stored -> stored.flip().stream())
                .allMatch(flip ->
                        canHeal(flip, flip.replica().others().stream().filter(other -> other.node() != node)));
    }

    private boolean canHeal(FlippedBatch flip, Stream<SimReplica> others) {
        var copies = others.map(other -> copyIn(other, flip)).toList();
        var mayLead = flip.replica().isComplete() || mayWinComparison(flip);
        return canHeal(mayLead, copies);
    }

    /// An incomplete replica leads if the complete ones crash before they begin a later epoch, and its damage is not
    /// known yet (ADR 38). One such replica suffices, because the others may leave the complete set.
    private boolean mayWinComparison(FlippedBatch flip) {
        return flip.replica().others().stream()
                .filter(SimReplica::isComplete)
                .anyMatch(other -> other.log()
                        .flatMap(PartitionLog::latestEpoch)
                        .filter(epoch -> epoch.value() > flip.batch().leaderEpoch())
                        .isEmpty());
    }

    /// A batch that no possible leader has will be truncated, so it needs no good copy. Any other may be committed.
    static boolean canHeal(boolean isInPossibleLeader, List<Copy> others) {
        var mayBeCommitted = isInPossibleLeader || others.contains(Copy.DAMAGED);
        return others.contains(Copy.GOOD) || (!mayBeCommitted && others.contains(Copy.ABSENT));
    }

    /// The repair of a compacted log may need more than the damaged batches, so its good copy is sound everywhere.
    private Copy copyIn(SimReplica other, FlippedBatch flip) {
        if (!other.isComplete()) {
            return Copy.UNUSABLE;
        }
        var damage =
                leftIn(other).stream().flatMap(stored -> stored.flip().stream()).toList();
        if (damage.stream().anyMatch(each -> each.sound().equals(flip.sound()))) {
            return Copy.DAMAGED;
        }
        var log = other.log();
        if (log.isEmpty()
                || damage.stream()
                        .anyMatch(each -> other.isCompacted() || each.offsets().overlaps(flip.offsets()))) {
            return Copy.UNUSABLE;
        }
        return holds(log.get(), flip.batch()) ? Copy.GOOD : Copy.ABSENT;
    }

    /// Offset and epoch identify a batch (R4). A power failure may take a copy that still waits for its sync.
    private static boolean holds(PartitionLog log, RecordBatch batch) {
        var safeEnd = log.config().durability() == Durability.FSYNC ? log.syncedOffset() : log.logEndOffset();
        return safeEnd.value() >= batch.nextOffset()
                && log.epochAt(new Offset(batch.lastOffset()))
                        .equals(Optional.of(new LeaderEpoch(batch.leaderEpoch())));
    }
}
