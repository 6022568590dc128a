package io.weirlog.mirror.copy;

import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.site.Site;
import io.weirlog.record.Record;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.Isolation;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/// One comparison of the end of a copy with its source. A difference is only a suspicion, which [Comparisons] confirms.
///
/// A log that has lost records has other ones from some offset on, so the last records decide. Leader epochs reveal
/// most losses, but not those of a source that has started from a snapshot. If the source has deleted all that the
/// copy has, only the epochs are left.
final class RecordComparison {
    /// A partition without a leader must not hold up the comparisons of the others.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final long LOOK_BACK_OFFSETS_MIN = 8;
    private static final long LOOK_BACK_OFFSETS_MAX = 1 << 16;

    private final Lane lane;
    private final RemotePartition original;
    private final RemotePartition copy;
    private final ReadBudget budget;
    private final boolean mayHaveHoles;

    /// The copy's records in `[lostFrom, lostEnd)` are from a leader epoch that now ends at `lostFrom`.
    private long lostFrom;

    private long lostEnd;
    private boolean hasEqualRecord;
    private long copyStable;

    RecordComparison(Site source, Site target, Lane lane, ReadBudget budget) {
        this.lane = lane;
        this.original = RemotePartition.of(source, lane.source(), lane.partition(), PATIENCE);
        this.copy = RemotePartition.of(target, lane.target(), lane.partition(), PATIENCE);
        this.budget = budget;
        this.mayHaveHoles = lane.source().wasCompacted() || lane.target().wasCompacted();
    }

    LaneEvent run(MirroredPartition checked) {
        var copied = copy.bounds(Isolation.ISOLATION_READ_UNCOMMITTED, OptionalInt.empty());
        long end = copied.end();
        var equal = MirroredPartition.newBuilder().setCheckedOffset(end);
        if (end == 0) {
            return new LaneEvent.Equal(lane, equal.build());
        }
        var stored = checked.hasLeaderEpoch() ? OptionalInt.of(checked.getLeaderEpoch()) : OptionalInt.empty();
        var present = original.bounds(Isolation.ISOLATION_READ_UNCOMMITTED, stored);
        if (present.end() < end) {
            return diverged("ends at offset " + present.end() + " in the source, and at " + end + " in the copy");
        }
        lostEnd = Math.min(checked.getCheckedOffset(), end);
        lostFrom = Math.min(present.epochEnd().orElse(lostEnd), lostEnd);
        // The epoch is read before the records, so that the stream notices a truncation in between.
        equal.setLeaderEpoch(budget.within(1, _ -> original.epochBefore(end)).orElse(leaderEpoch()));
        return lastDifference(Math.max(copied.start(), present.start()), end)
                .or(() -> unprovenRecord(checked, copied.start(), Math.min(present.start(), end)))
                .map(what -> diverged(what + ", and the copy ends at offset " + end))
                .orElseGet(() -> new LaneEvent.Equal(lane, equal.build()));
    }

    private int leaderEpoch() {
        return lane.source().leaders().get(lane.partition()).getLeaderEpoch();
    }

    /// Looks for a record in `[start, end)`, which the source has deleted, that a later leader may never have had. The
    /// next checkpoint would delete its only copy (Y7). A leader of 0.6.0 can prove nothing, so it is trusted, or a
    /// rolling upgrade would stop the copies of drained queues.
    private Optional<String> unprovenRecord(MirroredPartition checked, long start, long end) {
        if (hasEqualRecord || start >= end || checked.getLeaderEpoch() == leaderEpoch()) {
            return Optional.empty();
        }
        long provenEnd = original.bounds(Isolation.ISOLATION_READ_UNCOMMITTED, OptionalInt.of(checked.getLeaderEpoch()))
                .exactEpochEnd()
                .orElse(end);
        // A former primary's records before the fork have no epoch of the source.
        long from = Math.max(Math.max(start, provenEnd), checked.hasLeaderEpoch() ? 0 : checked.getCheckedOffset());
        return budget.within(
                        1, pageBytes -> copy.allRecords(from, end, pageBytes).next())
                .map(record -> "may have lost the records from offset " + record.offset()
                        + " in the source, which has restarted and has no records left to compare");
    }

    private LaneEvent diverged(String what) {
        return new LaneEvent.Diverged(lane, "partition " + lane.partition() + " " + what);
    }

    /// Goes back in growing steps while it finds only markers, omitted aborts or the holes of compaction.
    private Optional<String> lastDifference(long start, long end) {
        long next = end;
        for (long back = LOOK_BACK_OFFSETS_MIN;
                next > start && !hasEqualRecord && back <= LOOK_BACK_OFFSETS_MAX;
                back *= 4) {
            long from = Math.max(start, lostFrom - back);
            long to = next;
            var difference = budget.within(to - from, pageBytes -> difference(from, to, pageBytes));
            if (difference.isPresent()) {
                return difference;
            }
            next = from;
        }
        return Optional.empty();
    }

    private Optional<String> difference(long from, long end, int pageBytes) {
        var originals = original.allRecords(from, end, pageBytes);
        var copies = copy.allRecords(from, end, pageBytes);
        var lacking = Optional.<String>empty();
        var theirs = originals.next();
        var ours = copies.next();
        budget.saw(Math.max(originals.recordBytes(), copies.recordBytes()));
        while (theirs.isPresent() || ours.isPresent()) {
            long offset = Math.min(offset(theirs), offset(ours));
            if (offset(ours) > offset) {
                if (lacking.isEmpty() && !mayHaveHoles && !copies.wasDeleted(offset) && !original.isAborted(offset)) {
                    lacking = Optional.of("has a record at offset " + offset + " only in the source");
                }
                theirs = originals.next();
            } else if (offset(theirs) > offset) {
                boolean isSuspect =
                        (offset >= lostFrom && offset < lostEnd) || !(mayHaveHoles || originals.wasDeleted(offset));
                if (isSuspect && !isAbortedInCopy(offset)) {
                    return Optional.of("has a record at offset " + offset + " only in the copy");
                }
                ours = copies.next();
            } else if (theirs.equals(ours)) {
                // A new leader may still have records that the former one had deleted before they were copied.
                lacking = Optional.empty();
                hasEqualRecord = true;
                theirs = originals.next();
                ours = copies.next();
            } else if (original.isAborted(offset)) {
                theirs = originals.next();
            } else if (isAbortedInCopy(offset)) {
                ours = copies.next();
            } else {
                return Optional.of("has another record at offset " + offset + " in the source");
            }
        }
        return lacking;
    }

    /// A transaction that the copy has open ends only when the copying goes on, so there is nothing to wait for.
    private boolean isAbortedInCopy(long offset) {
        if (offset >= copyStable) {
            copyStable = copy.bounds(Isolation.ISOLATION_READ_COMMITTED, OptionalInt.empty())
                    .end();
        }
        return offset < copyStable && copy.isAborted(offset);
    }

    private static long offset(Optional<Record> record) {
        return record.map(Record::offset).orElse(Long.MAX_VALUE);
    }
}
