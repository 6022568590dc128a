package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.replication.core.RepairMachine.ClosedLog;
import io.weirlog.replication.core.RepairMachine.Effect;
import io.weirlog.replication.core.RepairMachine.Outage;
import io.weirlog.replication.core.RepairMachine.Remedy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Combines every state with every event, and checks that the last good copy stays (L3). Counters and times take a
/// value on each side of their thresholds.
class RepairMachineTest {
    private static final OffsetRange HOLE = OffsetRange.of(10, 20);
    private static final BrokerId OTHER = new BrokerId(2);
    private static final Standing LEFT = new Standing(false, false, true, Offset.ZERO);
    private static final ClosedLog SYNCED = new ClosedLog(new Offset(30), _ -> false, true);
    private static final RepairPace.Round SOUND = new RepairPace.Round(true, false, 0, 0);
    private static final RepairPace.Round FAILED = new RepairPace.Round(false, false, 0, 0);
    private static final List<RepairAnswer> REFUSALS = List.of(
            new RepairAnswer.Absent(),
            new RepairAnswer.Deleted(HOLE.to()),
            new RepairAnswer.Damaged(HOLE.to()),
            new RepairAnswer.Declined(),
            new RepairAnswer.Unavailable());

    private final List<Integer> path = new ArrayList<>();
    private int depth;

    /// A round's findings, with the facts that the test knows apart from them.
    ///
    /// @param isSpare whether the topic has deleted or archived the hole
    /// @param isDisowned whether the leader or the archive has other records there
    private record Evidence(RepairFindings found, boolean isSpare, boolean isDisowned, boolean isDeclined) {}

    @Test
    void aClosedLogKeepsTheLastGoodCopy() {
        var seen = new HashSet<Class<?>>();
        walk(() -> {
            var self = anyStanding();
            var machine = anyClosedState();
            var round = new RepairPace.Round(either(), either(), 0, 0);
            var hasHole = !round.isSound() && either();
            var evidence = hasHole ? anyHole(self) : new Evidence(nothing(), false, false, false);
            var isTorn = hasHole && either();
            var log = isTorn
                    ? new ClosedLog(either() ? HOLE.to() : SYNCED.end(), _ -> true, !self.isComplete() || either())
                    : SYNCED;
            long nowMillis = any(List.of(0, 5_001, 60_001));
            var effect = round(machine, round, evidence.found(), self, log, nowMillis);
            var mayChange = self.hasLeft() || self.isLast();
            var isTornEverywhere = evidence.found().unanswered().isEmpty()
                    && isTorn
                    && log.mayServeShort()
                    && (!self.isComplete() || log.end().equals(HOLE.to()));
            var isSafe = switch (effect) {
                case Effect.Wait() -> machine.wantsRound();
                case Effect.Reopen() -> mayChange && round.isSound();
                case Effect.Replace() ->
                    self.hasLeft() && (evidence.isDeclined() || (round.equals(SOUND) && nowMillis <= 60_000));
                case Effect.DeleteBefore(var end) -> mayChange && end.equals(HOLE.to()) && evidence.isSpare();
                case Effect.KeepAside(var from) ->
                    from.equals(HOLE.from())
                            && ((self.hasLeft() && (evidence.isDisowned() || isTorn))
                                    || (self.isLast() && isTornEverywhere));
                case Effect.CheckLeader() -> self.hasLeft() && !hasHole;
                case Effect.Cut _ -> false;
            };
            assertTrue(isSafe, () -> effect + " for " + self + " after " + round + " and " + evidence);
            seen.add(effect.getClass());
        });
        seen.add(Effect.Cut.class); // A cut follows only a copy.
        assertEquals(Set.of(Effect.class.getPermittedSubclasses()), seen);
    }

    @Test
    void anOpenLogDeletesOnlyDeletedOrArchivedRecords() {
        walk(() -> {
            var self = anyStanding();
            var evidence = anyHole(self);
            RepairMachine.afterOpenRound(evidence.found(), self)
                    .ifPresent(end ->
                            assertTrue(end.equals(HOLE.to()) && evidence.isSpare(), () -> self + " " + evidence));
        });
    }

    @Test
    void aFailedOrOutdatedCopyOrCheckChangesNothing() {
        walk(() -> {
            var self = anyStanding();
            var machine = anyClosedState();
            var succeeded = either();
            var isCurrent = either();
            assertEquals(
                    succeeded && isCurrent ? new Effect.Cut(HOLE.from()) : new Effect.Wait(),
                    machine.keptAside(HOLE.from(), succeeded, isCurrent));
            assertEquals(
                    succeeded && isCurrent && self.hasLeft() ? new Effect.Replace() : new Effect.Wait(),
                    machine.leaderChecked(self, succeeded, isCurrent));
        });
    }

    @Test
    void anOutageReplacesOnlyALogThatNobodyCountsOn() {
        walk(() -> {
            var self = anyStanding();
            var machine = new RepairMachine();
            var outage = any(List.of(Outage.values()));
            machine.stopped(outage, 0);
            var isHarmless = either();
            var effect = machine.whileStopped(self, isHarmless, any(List.of(4_999, 5_000)));
            var mayRetry = outage == Outage.UNTIL_REPLACED_OR_RETRIED;
            var mayReopen = outage == Outage.UNTIL_HARMLESS ? isHarmless : mayRetry && self.isLast();
            var isSafe = (self.hasLeft() && (mayRetry || outage == Outage.UNTIL_REPLACED))
                    ? effect instanceof Effect.Replace
                    : effect instanceof Effect.Wait || (mayReopen && effect instanceof Effect.Reopen);
            assertTrue(isSafe, () -> effect + " for " + self + " in " + outage);
        });
    }

    @Test
    void aRewriteDropsSoundBatchesOnlyAfterLeavingOrWithConsent() {
        walk(() -> {
            var self = anyStanding();
            var hasConsent = either();
            assertEquals(self.hasLeft() || hasConsent, findings(self, true).mayInstall(false, either(), hasConsent));
        });
    }

    @Test
    void aFailedSyncIsNeverRepaired() {
        walk(() -> assertEquals(Remedy.FAIL_DIRECTORY, RepairMachine.storageFailed(either(), either(), true)));
    }

    private Standing anyStanding() {
        var isComplete = either();
        return new Standing(isComplete, either(), !isComplete && either(), either() ? HOLE.to() : Offset.ZERO);
    }

    /// The log was reopened in vain at time 0, and closed again. The time of the next round decides whether that still
    /// counts, and whether the round is early.
    private RepairMachine anyClosedState() {
        var machine = new RepairMachine();
        assertEquals(new Effect.Reopen(), round(machine, SOUND, nothing(), LEFT, SYNCED, 0));
        machine.closed(true);
        for (int stalled = any(List.of(0, 7, 8)); stalled > 0; stalled--) {
            machine.pace().hurry();
            var _ = round(machine, FAILED, nothing(), LEFT, SYNCED, 0);
        }
        if (either()) {
            machine.closedFrontDeleted();
        }
        return machine;
    }

    private Evidence anyHole(Standing self) {
        var isInArchive = self.archivedEnd().equals(HOLE.to());
        var trustsArchive = !isInArchive || either();
        var found = findings(self, trustsArchive);
        var leads = either();
        var shares = leads || either();
        var isForeign = either();
        var answer = any(REFUSALS);
        var isAbsent = answer instanceof RepairAnswer.Absent;
        found.answered(new RepairFindings.Source(OTHER, leads, shares, shares, isForeign), answer, isAbsent);
        var diverges = isInArchive && either();
        if (diverges) {
            found.archiveAnswered(new RepairAnswer.Absent());
        }
        if (trustsArchive) {
            found.needsArchive(HOLE.to());
        }
        found.nobodySupplied(HOLE, leads && isForeign);
        return new Evidence(
                found,
                (isInArchive && trustsArchive) || (answer instanceof RepairAnswer.Deleted && shares && !isForeign),
                (diverges && trustsArchive) || (isAbsent && leads && !isForeign),
                answer instanceof RepairAnswer.Declined && leads && !isForeign);
    }

    private static RepairFindings nothing() {
        return findings(LEFT, true);
    }

    private static RepairFindings findings(Standing self, boolean trustsArchive) {
        return new RepairFindings(new RepairSources(List.of(OTHER), 0), self, trustsArchive);
    }

    private static Effect round(
            RepairMachine machine,
            RepairPace.Round round,
            RepairFindings found,
            Standing self,
            ClosedLog log,
            long nowMillis) {
        machine.roundBegun(nowMillis);
        machine.roundEnded(round, nowMillis);
        return machine.afterClosedRound(round, found, self, log, nowMillis);
    }

    /// Runs the body once for each combination of the values that [#any] can return in it.
    private void walk(Runnable body) {
        while (true) {
            depth = 0;
            body.run();
            while (!path.isEmpty() && path.getLast() == 0) {
                path.removeLast();
            }
            if (path.isEmpty()) {
                return;
            }
            path.add(path.removeLast() - 1);
        }
    }

    private <T> T any(List<T> values) {
        if (depth == path.size()) {
            path.add(values.size() - 1);
        }
        return values.get(path.get(depth++));
    }

    private boolean either() {
        return any(List.of(false, true));
    }
}
