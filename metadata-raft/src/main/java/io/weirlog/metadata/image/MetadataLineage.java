package io.weirlog.metadata.image;

import java.util.List;
import java.util.stream.Stream;

/// The identity of the metadata's history (ADR 40). Each active controller begins an era with a random id, so two
/// continuations of the same copy differ from their first command on.
///
/// @param origin the id of the first era, which all copies of one quorum share
/// @param eras the latest eras, oldest first; empty below feature level 4
/// @param skipped the indexes that recoveries have skipped. A metadata index is the Raft log's index plus this number
/// @param recovery the open recovery, or else the last one
/// @param leap the id of the last era that began without a running predecessor, or with a recovery. It is the seed of
///     the [Leaps] that follow; 0 if there was none since feature level 5
public record MetadataLineage(long origin, List<Era> eras, long skipped, Recovery recovery, long leap) {
    public static final MetadataLineage NONE = new MetadataLineage(0, List.of(), 0, Recovery.NONE, 0);
    public static final int ERAS_MAX = 1_000;

    /// @param afterIndex the last index of the era before
    public record Era(long id, long afterIndex) {}

    /// A position's relation to this history. If the metadata are known to be current, the last three values all
    /// indicate a rollback.
    public enum Relation {
        /// The position is a past or the present state of this history.
        CONTAINED,
        /// The position precedes the eras that are kept, and no recovery has followed it.
        FORGOTTEN,
        /// The position is later in the current era.
        AHEAD,
        /// The position has a higher index, in a later era or in another history.
        UNKNOWN,
        /// This history will never contain the position.
        DIVERGED;

        public boolean isPast() {
            return this == CONTAINED || this == FORGOTTEN;
        }
    }

    public MetadataLineage {
        eras = List.copyOf(eras);
    }

    /// @param index the index that this history has reached
    public Relation relationTo(HistoryPosition position, long index) {
        long end = index;
        for (var era : eras.reversed()) {
            if (era.id() == position.era()) {
                if (position.index() <= end) {
                    return Relation.CONTAINED;
                }
                return era.equals(eras.getLast()) ? Relation.AHEAD : Relation.DIVERGED;
            }
            end = era.afterIndex();
        }
        if (position.index() > index) {
            return Relation.UNKNOWN;
        }
        boolean isForgotten = eras.size() == ERAS_MAX
                && position.origin() == origin
                && position.index() <= end
                && position.index() > skipped;
        return isForgotten ? Relation.FORGOTTEN : Relation.DIVERGED;
    }

    /// Whether this history has had a later recovery than another one of the same quorum. The controllers' clocks
    /// order two recoveries that did not know of each other.
    public boolean supersedes(MetadataLineage other) {
        return skipped > other.skipped && (origin == other.origin || other.eras.isEmpty());
    }

    /// Whether the current era is the one that made the counters leap.
    public boolean isInColdEra() {
        return leap != 0 && eras.getLast().id() == leap;
    }

    public boolean hasHadRecovery() {
        return skipped > 0;
    }

    public MetadataLineage with(Era next, long skippedIndexes) {
        var kept = Stream.concat(eras.stream(), Stream.of(next)).skip(eras.size() < ERAS_MAX ? 0 : 1);
        return new MetadataLineage(
                eras.isEmpty() ? next.id() : origin, kept.toList(), skipped + skippedIndexes, recovery, leap);
    }

    public MetadataLineage with(Recovery changed) {
        return new MetadataLineage(origin, eras, skipped, changed, leap);
    }

    /// Makes the counters leap, by the random id of the current era.
    public MetadataLineage leaping() {
        return new MetadataLineage(
                origin, eras, skipped, recovery, eras.getLast().id());
    }
}
