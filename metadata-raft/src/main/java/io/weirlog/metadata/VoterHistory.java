package io.weirlog.metadata;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import java.util.List;

/// The history that one voter has committed. Raft assumes that all voters share one, and would mix two (M5).
///
/// `force-single` makes the Raft term leap further than elections ever move it. So at any feature level, a message's
/// term shows whether its sender missed that leap. A voter started from an older copy differs only in its eras.
///
/// @param index the voter's metadata index
/// @param confirmed whether the voter is active, and a majority has just confirmed that it lacks nothing
public record VoterHistory(
        BrokerId id, long term, List<BrokerId> voters, MetadataLineage history, long index, boolean confirmed) {
    /// Terms stay below 2^53 until 2090, so that JavaScript and metrics show them exactly.
    private static final long TERMS_PER_LEAP = 4_000_000;

    private static final long FIRST_SECOND = 1_577_836_800;

    public VoterHistory {
        voters = List.copyOf(voters);
    }

    public enum HistoryVerdict {
        /// One history continues the other, as far as both are known.
        SAME,
        /// The two voters must exchange no Raft messages.
        APART,
        /// The cluster has continued with the other history, so this voter must give up its own.
        SUPERSEDED
    }

    /// Returns the term after `force-single`. The wall clock orders two independent runs.
    public static long termAfterLeap(long term, long nowMillis) {
        return TERMS_PER_LEAP * Math.max(term / TERMS_PER_LEAP + 1, nowMillis / 1_000 - FIRST_SECOND);
    }

    /// Whether a `force-single` separates the terms. A joining voter has term 0, and accepts any leader's term.
    public static boolean isLeapApart(long ownTerm, long otherTerm) {
        return ownTerm > 0 && Math.abs(ownTerm - otherTerm) >= TERMS_PER_LEAP / 2;
    }

    /// @param other must be fetched after this history was read, or mere lag could look like divergence
    public HistoryVerdict against(VoterHistory other) {
        if (other.term > 0 && isLeapApart(term, other.term)) {
            return other.term > term ? HistoryVerdict.SUPERSEDED : HistoryVerdict.APART;
        }
        var relation = relationIn(other);
        if (other.confirmed && !relation.isPast()) {
            return other.voters.contains(id) || wasForcedJustBefore(other)
                    ? HistoryVerdict.SUPERSEDED
                    : HistoryVerdict.APART;
        }
        return relation == MetadataLineage.Relation.DIVERGED
                        || other.relationIn(this) == MetadataLineage.Relation.DIVERGED
                ? HistoryVerdict.APART
                : HistoryVerdict.SAME;
    }

    /// Orders two runs of `force-single` by their recoveries, because runs within one second give the same term.
    private boolean wasForcedJustBefore(VoterHistory other) {
        return term >= TERMS_PER_LEAP && !voters.contains(other.id) && other.history.supersedes(history);
    }

    private MetadataLineage.Relation relationIn(VoterHistory other) {
        if (history.eras().isEmpty()) {
            return MetadataLineage.Relation.CONTAINED;
        }
        var position =
                new HistoryPosition(history.origin(), history.eras().getLast().id(), index);
        return other.history.relationTo(position, other.index);
    }
}
