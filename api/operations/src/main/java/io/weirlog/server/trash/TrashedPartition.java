package io.weirlog.server.trash;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.OffsetGaps;
import io.weirlog.common.TopicId;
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
    /// @param holders the brokers that have the whole piece, best first; none if only the archive has it
    /// @param copy the deleted copy in whose trash they have it, unless that is the source's own
    public record Piece(long start, long end, long sizeBytes, List<BrokerId> holders, Optional<TopicId> copy) {
        public Piece(long start, long end, long sizeBytes, List<BrokerId> holders) {
            this(start, end, sizeBytes, holders, Optional.empty());
        }

        /// The size of a part is an estimate, because only whole ranges have one.
        long bytesBetween(long from, long to) {
            long offsets = Math.max(0, Math.min(end, to) - Math.max(start, from));
            return Math.round((double) sizeBytes * offsets / (end - start));
        }
    }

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
        var evicted = replicas.evicted(erasedBefore);
        long end = Math.max(
                evicted.stream().mapToLong(Gap::end).reduce(committedEnd, Math::max),
                pieces.isEmpty()
                        ? (isDeleted ? erasedBefore : 0)
                        : pieces.getLast().end());
        // A deleted topic had all records from its log start on.
        long expectedFrom = isDeleted && !witnesses.isEmpty() ? Math.max(logStart, erasedBefore) : end;
        long start = Math.min(
                evicted.stream().mapToLong(Gap::start).reduce(Math.min(end, expectedFrom), Math::min),
                pieces.isEmpty() ? end : pieces.getFirst().start());
        boolean lacksReplica = image.replicas().stream().anyMatch(absent::contains);
        var losses = new ArrayList<>(evicted);
        losses.add(new Gap(lacksReplica ? start : expectedFrom, end, true));
        var gaps = gaps(pieces, start, end, losses);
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

    /// @param losses the offsets whose absence is a loss; they may overlap
    private static List<Gap> gaps(List<Piece> pieces, long start, long end, List<Gap> losses) {
        var sorted =
                losses.stream().sorted(Comparator.comparingLong(Gap::start)).toList();
        var gaps = new ArrayList<Gap>();
        long from = start;
        for (var piece : Stream.concat(pieces.stream(), Stream.of(new Piece(end, end, 0, List.of())))
                .toList()) {
            for (int i = 0; i < sorted.size() && from < piece.start(); i++) {
                long lossStart = Math.clamp(sorted.get(i).start(), from, piece.start());
                long lossEnd = Math.clamp(sorted.get(i).end(), lossStart, piece.start());
                extend(gaps, new Gap(from, lossStart, false));
                extend(gaps, new Gap(lossStart, lossEnd, true));
                from = lossEnd;
            }
            extend(gaps, new Gap(from, piece.start(), false));
            from = piece.end();
        }
        return gaps;
    }

    private static void extend(List<Gap> gaps, Gap next) {
        if (next.start() < next.end()) {
            boolean continues = !gaps.isEmpty()
                    && gaps.getLast().end() == next.start()
                    && gaps.getLast().isLoss() == next.isLoss();
            gaps.add(continues ? new Gap(gaps.removeLast().start(), next.end(), next.isLoss()) : next);
        }
    }

    /// Takes the lost records from an earlier restore's deleted copy, which may have replaced them.
    public TrashedPartition completedBy(TopicId id, TrashedPartition copy) {
        var losses = gaps.stream().filter(Gap::isLoss).toList();
        var all = new ArrayList<>(pieces);
        for (var loss : losses) {
            for (var piece : copy.pieces()) {
                long from = Math.max(loss.start(), piece.start());
                long to = Math.min(loss.end(), piece.end());
                if (from < to) {
                    all.add(new Piece(from, to, piece.bytesBetween(from, to), piece.holders(), Optional.of(id)));
                }
            }
        }
        all.sort(Comparator.comparingLong(Piece::start));
        return new TrashedPartition(start, end, all, gaps(all, start, end, losses), isEndUnknown, mayHaveMore);
    }

    /// Takes from the archive those offsets from `from` to before `to` that no broker has.
    TrashedPartition completedBy(ArchiveHead head, long from, long to) {
        if (from >= to) {
            return this;
        }
        var whole = new Piece(head.start().value(), head.end().value(), head.sizeBytes(), List.of());
        var all = new ArrayList<>(pieces);
        lacking(from, to).forEach(gap -> all.add(Replicas.part(whole, gap.start(), gap.end(), List.of())));
        all.sort(Comparator.comparingLong(Piece::start));
        long first = start < end ? Math.min(start, from) : from;
        long last = Math.max(end, to);
        var losses = gaps.stream().filter(Gap::isLoss).toList();
        return new TrashedPartition(first, last, all, gaps(all, first, last, losses), isEndUnknown, mayHaveMore);
    }

    /// Adds the offsets from `from` to before `start` as a loss.
    TrashedPartition lostFrom(long from) {
        if (from >= start) {
            return this;
        }
        var all = new ArrayList<>(List.of(new Gap(from, start, true)));
        gaps.forEach(gap -> extend(all, gap));
        return new TrashedPartition(from, end, pieces, all, isEndUnknown, mayHaveMore);
    }

    /// Returns the offsets from `from` to before `to` that no piece has.
    List<Gap> lacking(long from, long to) {
        var within = pieces.stream()
                .filter(piece -> piece.end() > from && piece.start() < to)
                .toList();
        return gaps(within, from, to, List.of());
    }

    public boolean needsArchive() {
        return pieces.stream().anyMatch(piece -> piece.holders().isEmpty());
    }

    /// Leaves out the offsets from `limit` on.
    public TrashedPartition before(long limit) {
        var kept = pieces.stream()
                .filter(piece -> piece.start() < limit)
                .map(piece -> new Piece(
                        piece.start(),
                        Math.min(piece.end(), limit),
                        piece.bytesBetween(0, limit),
                        piece.holders(),
                        piece.copy()))
                .toList();
        var lacking = gaps.stream()
                .filter(gap -> gap.start() < limit)
                .map(gap -> new Gap(gap.start(), Math.min(gap.end(), limit), gap.isLoss()))
                .toList();
        return new TrashedPartition(
                Math.min(start, limit), Math.min(end, limit), kept, lacking, isEndUnknown, mayHaveMore);
    }

    public long offsets() {
        return offsets(OffsetGaps.NONE);
    }

    /// Counts the offsets without those that failovers have skipped.
    long offsets(OffsetGaps skipped) {
        return pieces.stream()
                .mapToLong(piece -> skipped.between(piece.start(), piece.end()))
                .sum();
    }

    public long bytesFrom(long offset) {
        return bytesBetween(offset, end);
    }

    long bytesBetween(long from, long to) {
        return from >= to
                ? 0
                : pieces.stream()
                        .mapToLong(piece -> piece.bytesBetween(from, to))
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
        return Stream.concat(
                left,
                gaps.stream()
                        .filter(gap -> gap.end() > offset)
                        .map(gap -> new Gap(Math.max(offset, gap.start()), gap.end(), gap.isLoss())));
    }

    /// Returns the gaps of a copy that has lost nothing before this offset. The trash may have freed those records.
    public List<Gap> gapsOfCopy(long offset) {
        return Stream.concat(
                        gaps.stream().filter(gap -> !gap.isLoss()),
                        gapsFrom(offset).filter(Gap::isLoss))
                .toList();
    }

    private record Replicas(PartitionImage image, Map<BrokerId, Holding> held) {
        DeletedLog log(BrokerId broker) {
            return holding(broker).getLog();
        }

        Holding holding(BrokerId broker) {
            return held.getOrDefault(broker, Holding.getDefaultInstance());
        }

        /// Returns the deleted records that a broker has had to give up. Another one may still have them.
        List<Gap> evicted(long from) {
            return held.values().stream()
                    .flatMap(holding -> holding.getEvictedList().stream())
                    .filter(range -> range.getEndOffset() > from)
                    .map(range -> new Gap(Math.max(from, range.getStartOffset()), range.getEndOffset(), true))
                    .toList();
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

        private static Piece part(Piece whole, long start, long end, List<BrokerId> holders) {
            return new Piece(start, end, whole.bytesBetween(start, end), holders);
        }
    }
}
