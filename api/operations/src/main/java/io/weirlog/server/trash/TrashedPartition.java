package io.weirlog.server.trash;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.DeletedLog;
import io.weirlog.internal.v1.HeldRange;
import io.weirlog.internal.v1.Holding;
import io.weirlog.metadata.image.PartitionImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decides which of a partition's records in the trash are committed, and from which brokers they can be read. Pure.
///
/// Records that left the front of a log were committed. A deleted topic's log also has a tail, which ends:
///
/// - at the last leader's high watermark, if that leader still has its log and knew the watermark;
/// - otherwise at the lowest end among the in-sync replicas that answer. They have all acknowledged records, and a new
///   leader would have committed these. A replica does not count if the others prove that it has lost its tail.
///
/// No known high watermark is above that end.
///
/// @param pieces ascending and disjoint
/// @param gaps the offsets from `start` to `end` that no piece has
/// @param isEndUnknown whether no replica with all acknowledged records has answered
/// @param mayHaveMore whether a replica may have committed records outside the pieces, which must not be erased
public record TrashedPartition(
        long start, long end, List<Piece> pieces, List<Gap> gaps, boolean isEndUnknown, boolean mayHaveMore) {
    /// @param holders the brokers that have the whole piece, best first
    public record Piece(long start, long end, long sizeBytes, List<BrokerId> holders) {}

    /// @param isLoss false if ordinary retention may have deleted the records, and no absent replica can have them
    public record Gap(long start, long end, boolean isLoss) {}

    /// @param erasedBefore the offset below which a broker's records do not count
    /// @param held what the brokers that answered have
    /// @param absent the brokers whose answer is missing or incomplete
    public static TrashedPartition of(
            PartitionImage image,
            boolean isDeleted,
            long erasedBefore,
            Map<BrokerId, Holding> held,
            Set<BrokerId> absent) {
        var replicas = new Replicas(image, held);
        var witnesses = replicas.witnesses();
        long committedEnd = replicas.committedEnd();
        var pieces = replicas.pieces(erasedBefore, committedEnd);
        long logStart = witnesses.stream()
                .mapToLong(one -> replicas.log(one).getLogStartOffset())
                .max()
                .orElse(committedEnd);
        long end = Math.max(
                committedEnd,
                pieces.isEmpty()
                        ? (isDeleted ? erasedBefore : 0)
                        : pieces.getLast().end());
        // A deleted topic had all records from its log start on.
        long expectedFrom = isDeleted && !witnesses.isEmpty() ? Math.max(logStart, erasedBefore) : end;
        long start = Math.min(
                Math.min(end, expectedFrom),
                pieces.isEmpty() ? end : pieces.getFirst().start());
        boolean lacksReplica = image.replicas().stream().anyMatch(absent::contains);
        var gaps = gaps(pieces, start, end, lacksReplica ? start : expectedFrom);
        boolean isEndUnknown =
                isDeleted ? witnesses.isEmpty() : !pieces.isEmpty() && absent.containsAll(image.inSyncReplicas());
        boolean hasLongerWitness = replicas.finalLeader().isEmpty()
                && witnesses.stream().anyMatch(one -> replicas.log(one).getLogEndOffset() > end);
        // A broker keeps its trash when its replica moves away, so any absent one may have the offsets that all others
        // lack.
        boolean mayHaveEarlier = !absent.isEmpty() && (start > erasedBefore || (!lacksReplica && !gaps.isEmpty()));
        return new TrashedPartition(
                start,
                end,
                pieces,
                gaps,
                isEndUnknown,
                isEndUnknown || mayHaveEarlier || (lacksReplica && hasLongerWitness));
    }

    private static List<Gap> gaps(List<Piece> pieces, long start, long end, long lossFrom) {
        var gaps = new ArrayList<Gap>();
        long from = start;
        for (var piece : Stream.concat(pieces.stream(), Stream.of(new Piece(end, end, 0, List.of())))
                .toList()) {
            long split = Math.clamp(lossFrom, from, piece.start());
            gaps.add(new Gap(from, split, false));
            gaps.add(new Gap(split, piece.start(), true));
            from = piece.end();
        }
        return gaps.stream().filter(gap -> gap.start() < gap.end()).toList();
    }

    public long offsets() {
        return pieces.stream().mapToLong(piece -> piece.end() - piece.start()).sum();
    }

    /// Returns the size of the pieces that end after this offset.
    public long bytesFrom(long offset) {
        return pieces.stream()
                .filter(piece -> piece.end() > offset)
                .mapToLong(Piece::sizeBytes)
                .sum();
    }

    /// Returns whether a copy that already has the records before this offset must give some up.
    public boolean losesFrom(long offset) {
        return isEndUnknown || gapsFrom(offset).anyMatch(Gap::isLoss);
    }

    /// Returns the gaps that such a copy has yet to pass. If it has begun and ends before `start`, the records between
    /// them have left the trash since.
    public Stream<Gap> gapsFrom(long offset) {
        var left = offset > 0 && offset < start ? Stream.of(new Gap(offset, start, true)) : Stream.<Gap>empty();
        return Stream.concat(left, gaps.stream().filter(gap -> gap.end() > offset));
    }

    private record Replicas(PartitionImage image, Map<BrokerId, Holding> held) {
        DeletedLog log(BrokerId broker) {
            return holding(broker).getLog();
        }

        Holding holding(BrokerId broker) {
            return held.getOrDefault(broker, Holding.getDefaultInstance());
        }

        int lastEpoch(BrokerId broker) {
            return log(broker).hasLastLeaderEpoch() ? log(broker).getLastLeaderEpoch() : -1;
        }

        /// Returns the replicas of a deleted topic that had all acknowledged records, and still have their logs.
        List<BrokerId> witnesses() {
            return Stream.concat(image.inSyncReplicas().stream(), image.eligibleLeaderReplicas().stream())
                    .filter(broker -> holding(broker).hasLog())
                    .toList();
        }

        Optional<BrokerId> finalLeader() {
            return image.leader().filter(leader -> log(leader).getHighWatermarkIsFinal());
        }

        /// After an unclean election, even the records below a stale replica's high watermark may be another history's.
        boolean mayHaveForked(BrokerId broker) {
            return !witnesses().contains(broker)
                    && image.cleanSince()
                            .filter(since -> lastEpoch(broker) < since.value())
                            .isPresent();
        }

        long committedEnd() {
            long known = held.keySet().stream()
                    .filter(broker -> !mayHaveForked(broker))
                    .mapToLong(broker -> log(broker).getHighWatermark())
                    .max()
                    .orElse(0);
            long common = witnesses().stream()
                    .filter(broker -> log(broker).getLogEndOffset() >= known && !isBehindItsFollower(broker))
                    .mapToLong(broker -> log(broker).getLogEndOffset())
                    .min()
                    .orElse(0);
            return finalLeader().isPresent() ? known : Math.max(known, common);
        }

        /// A follower's records of the last epoch came from the last leader, which has lost them if its log is shorter.
        boolean isBehindItsFollower(BrokerId broker) {
            return image.leader().equals(Optional.of(broker))
                    && held.keySet().stream()
                            .anyMatch(one -> lastEpoch(one)
                                            == image.leaderEpoch().value()
                                    && log(one).getLogEndOffset() > log(broker).getLogEndOffset());
        }

        /// Two logs that end in the same epoch agree as far as both reach. Any other may have a tail to be cut.
        long trustedEnd(BrokerId broker, long committedEnd) {
            if (!holding(broker).hasLog()) {
                return Long.MAX_VALUE;
            }
            var best = finalLeader().or(() -> witnesses().stream().max(Comparator.comparingInt(this::lastEpoch)));
            if (best.filter(one -> lastEpoch(one) == lastEpoch(broker)).isPresent()) {
                return committedEnd;
            }
            return mayHaveForked(broker)
                    ? Math.min(committedEnd, log(broker).getLogStartOffset())
                    : log(broker).getHighWatermark();
        }

        List<Piece> pieces(long from, long committedEnd) {
            var parts = new ArrayList<Piece>();
            var order = Comparator.comparing((BrokerId one) -> !image.leader().equals(Optional.of(one)))
                    .thenComparing(one -> !image.inSyncReplicas().contains(one))
                    .thenComparingInt(BrokerId::value);
            for (var broker : held.keySet().stream().sorted(order).toList()) {
                long trustedEnd = trustedEnd(broker, committedEnd);
                for (HeldRange range : holding(broker).getRangesList()) {
                    var whole = new Piece(
                            range.getStartOffset(), range.getEndOffset(), range.getSizeBytes(), List.of(broker));
                    if (Math.max(from, whole.start()) < Math.min(trustedEnd, whole.end())) {
                        parts.add(part(
                                whole,
                                Math.max(from, whole.start()),
                                Math.min(trustedEnd, whole.end()),
                                whole.holders()));
                    }
                }
            }
            var borders = new TreeSet<Long>();
            parts.forEach(part -> borders.addAll(List.of(part.start(), part.end())));
            var pieces = new ArrayList<Piece>();
            for (long start : borders) {
                var covering = parts.stream()
                        .filter(part -> part.start() <= start && start < part.end())
                        .toList();
                if (!covering.isEmpty()) {
                    var holders = covering.stream()
                            .map(part -> part.holders().getFirst())
                            .toList();
                    pieces.add(part(
                            covering.getFirst(),
                            start,
                            borders.tailSet(start, false).getFirst(),
                            holders));
                }
            }
            return pieces;
        }

        /// The size is an estimate, because only whole ranges have one.
        private static Piece part(Piece whole, long start, long end, List<BrokerId> holders) {
            double share = (double) (end - start) / (whole.end() - whole.start());
            return new Piece(start, end, Math.round(whole.sizeBytes() * share), holders);
        }
    }
}
