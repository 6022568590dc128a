package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decides what the answers of one round of repair prove. [RepairMachine] acts on that when the round has ended.
public final class RepairFindings {
    private static final int LOST_RANGES_MAX = 64;

    private final RepairSources sources;
    private final Standing self;
    private final boolean trustsArchive;
    private final List<OffsetRange> lost = new ArrayList<>();
    private boolean isContradicted;
    /// If true, the log is truncated at the first lost offset. Deleting its front would lose producer state (P2).
    private boolean divergesFromArchive;
    /// The highest log start reported by a replica that shares the partition's history.
    private Offset otherLogStart = Offset.ZERO;

    private Optional<RepairAnswer> leaderAnswer = Optional.empty();
    private Optional<Refusal> leaderRefusal = Optional.empty();
    private Optional<OffsetRange> blocked = Optional.empty();
    private Optional<Offset> deletedEnd = Optional.empty();
    private Optional<Offset> unrepairedEnd = Optional.empty();

    /// The leader's answer for an offset that no replica supplied.
    record Refusal(Offset at, RepairAnswer answer, boolean isOfOtherHistory) {}

    /// @param self the standing at the round's start
    public RepairFindings(RepairSources sources, Standing self, boolean trustsArchive) {
        this.sources = sources;
        this.self = self;
        this.trustsArchive = trustsArchive;
    }

    /// @param contradicts whether the source has no batch at the wanted offset, or one that does not fit
    public void answered(RepairSources.Source source, RepairAnswer answer, boolean contradicts) {
        isContradicted |= contradicts && source.isComplete() && !source.isOfOtherHistory();
        if (answer instanceof RepairAnswer.Deleted(var start)
                && source.sharesHistory()
                && !source.isOfOtherHistory()
                && start.isAfter(otherLogStart)) {
            otherLogStart = start;
        }
        if (source.leads()) {
            leaderAnswer = Optional.of(answer);
        }
        sources.answered(source.id(), answer);
    }

    public void archiveAnswered(RepairAnswer answer) {
        if (answer instanceof RepairAnswer.Absent && trustsArchive && self.hasLeft() && lost.isEmpty()) {
            // The leader's log continues the archive (A5), so the leader would give the same answer.
            leaderAnswer = Optional.of(answer);
            isContradicted = true;
            divergesFromArchive = true;
        }
    }

    public void nobodySupplied(OffsetRange range, boolean leaderIsOfOtherHistory) {
        if (isContradicted && blocked.isEmpty()) {
            // Either the batch is not committed, and no follower gets past it, or this log's epochs are wrong.
            blocked = Optional.of(range);
        }
        if (!range.to().isAfter(otherLogStart) || (trustsArchive && self.isArchived(range.to()))) {
            deletedEnd = Optional.of(range.to());
        }
        if (leaderRefusal.isEmpty()) {
            leaderRefusal = leaderAnswer.map(answer -> new Refusal(range.from(), answer, leaderIsOfOtherHistory));
        }
        var joins = lost.size() == LOST_RANGES_MAX
                || (!lost.isEmpty() && !lost.getLast().to().isBefore(range.from()));
        lost.add(joins ? lost.removeLast().span(range) : range);
    }

    public void rewritesFailed(List<OffsetRange> marks, Offset segmentEnd) {
        blocked = marks.stream().filter(mark -> !mark.to().isAfter(segmentEnd)).reduce(OffsetRange::span);
    }

    public void needsArchive(Offset segmentEnd) {
        unrepairedEnd = Optional.of(segmentEnd);
    }

    /// A damaged tail stays on disk until the replica has left the in-sync and eligible sets, so that a restart finds
    /// it again. The last complete replica is exempt, because it cannot leave.
    public boolean mayInstall(boolean keepsTail, boolean cutsTail, boolean hasConsent) {
        return (keepsTail && (!cutsTail || self.isLast())) || self.hasLeft() || hasConsent;
    }

    public void installed() {
        unrepairedEnd = Optional.empty();
    }

    public List<OffsetRange> lost() {
        return List.copyOf(lost);
    }

    public List<BrokerId> unanswered() {
        return sources.unanswered();
    }

    /// Returns offsets that cannot be repaired while the log is open.
    public Optional<OffsetRange> blocked() {
        return blocked;
    }

    Optional<Refusal> leaderRefusal() {
        return leaderRefusal;
    }

    /// Returns the end of the lost offsets that another replica has deleted, or that the archive has.
    Optional<Offset> deletedEnd() {
        return divergesFromArchive ? Optional.empty() : deletedEnd;
    }

    /// Returns the end of a segment that needs the archive and is still damaged.
    Optional<Offset> unrepairedEnd() {
        return unrepairedEnd;
    }
}
