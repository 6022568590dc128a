package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.replication.core.RepairMachine.ClosedLog;
import io.weirlog.replication.core.RepairMachine.Effect;
import io.weirlog.replication.core.RepairMachine.Outage;
import io.weirlog.replication.core.RepairMachine.Remedy;
import io.weirlog.replication.core.RoomWait.Step;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Combines every state with every event, and checks that the last good copy stays (L3). Counters and times take a
/// value on each side of their thresholds.
class RepairMachineTest {
    private static final OffsetRange HOLE = OffsetRange.of(10, 20);
    private static final List<OffsetRange> BATCHES = List.of(OffsetRange.of(0, 10), HOLE, OffsetRange.of(20, 30));
    private static final BrokerId OTHER = new BrokerId(2);
    private static final Standing LEFT = new Standing(false, false, true, true, Offset.ZERO);
    private static final ClosedLog SYNCED = new ClosedLog(new Offset(30), _ -> false, true, true);
    private static final RepairPace.Round SOUND = new RepairPace.Round(true, false, 0, 0);
    private static final RepairPace.Round FAILED = new RepairPace.Round(false, false, 0, 0);

    private final List<Integer> path = new ArrayList<>();
    private final Set<Class<?>> seen = new HashSet<>();
    private int depth;

    /// The truth about three batches, which the machine learns only from answers. This replica has a good copy of each,
    /// except for a hole in the middle. Each fact is chosen when it first matters, which keeps the walk small.
    private final class Partition {
        private final Map<String, Integer> facts = new HashMap<>();
        final Standing self = anyStanding();

        private int fact(String name, Integer... values) {
            return facts.computeIfAbsent(name, _ -> any(List.of(values)));
        }

        boolean is(String name) {
            return fact(name, 0, 1) == 1;
        }

        /// Records count as committed once they are synced too, so a power failure tears only later ones (L2).
        int committedEnd() {
            return fact("committed end", 10, 20, 30);
        }

        /// The topic has deleted the records before this offset.
        int start() {
            return fact("start", 0, 20);
        }

        boolean otherLeads() {
            return self.hasLeader() || (!self.isLast() && isForeign() && is("the other leads"));
        }

        boolean otherSharesHistory() {
            return otherLeads() || is("no unclean election");
        }

        boolean isForeign() {
            return !self.hasLeader() && is("of a lost metadata history");
        }

        /// A leader reaches the committed end (R2), but any of its batches may be damaged. A replica of another
        /// history may begin and end anywhere.
        RepairAnswer otherHas(OffsetRange batch) {
            var from = batch.from().value();
            var isRelated = otherSharesHistory() && !isForeign();
            if (from < (isRelated ? start() : fact("the other's start", 0, 20))) {
                return new RepairAnswer.Deleted(HOLE.to());
            } else if (from >= (isRelated && otherLeads() ? committedEnd() : fact("the other's end", 10, 30))) {
                return new RepairAnswer.Absent();
            }
            return from == fact("the other's damage", 0, 10, 20, 30)
                    ? new RepairAnswer.Damaged(batch.to())
                    : new RepairAnswer.Batches(ByteBuffer.allocate(0), batch.to(), Offset.ZERO);
        }

        /// Returns the findings of a round in which nobody supplies the hole.
        RepairFindings askForHole() {
            var found = findings(self, !isForeign());
            var answer = either() ? otherHas(HOLE) : new RepairAnswer.Unavailable();
            found.answered(
                    new RepairSources.Source(OTHER, otherLeads(), otherLeads(), otherSharesHistory(), isForeign()),
                    answer instanceof RepairAnswer.Batches ? new RepairAnswer.Declined() : answer,
                    answer instanceof RepairAnswer.Absent);
            if (self.isArchived(HOLE.to()) && (isForeign() || committedEnd() == 10) && either()) {
                found.archiveAnswered(new RepairAnswer.Absent());
            }
            if (!isForeign()) {
                found.needsArchive(HOLE.to());
            }
            found.nobodySupplied(HOLE, otherLeads() && isForeign());
            return found;
        }

        /// Carries out an effect and its successors, as the adapters do.
        void run(RepairMachine machine, Effect effect) {
            seen.add(effect.getClass());
            assertTrue(effect instanceof Effect.Wait || self.hasLeft() || self.isLast(), "a replica leaves first");
            switch (effect) {
                case Effect.Wait(), Effect.Reopen() -> {}
                case Effect.Replace() -> drop(OffsetRange.of(0, 30));
                case Effect.DeleteBefore(var end) -> drop(new OffsetRange(Offset.ZERO, end));
                case Effect.Cut(var from) -> drop(new OffsetRange(from, SYNCED.end()));
                case Effect.KeepAside(var from) -> run(machine, machine.keptAside(from, true, true));
                case Effect.CheckLeader(var from) -> run(machine, machine.leaderChecked(self, check(from), true));
            }
        }

        private Optional<Offset> check(Offset from) {
            for (var batch : BATCHES.subList((int) from.value() / 10, BATCHES.size())) {
                var answer = either()
                        ? otherHas(batch)
                        : any(List.of(new RepairAnswer.Unavailable(), new RepairAnswer.Declined()));
                if (!RepairMachine.provenEnd(batch, answer, Offset.ZERO).isAfter(batch.from())) {
                    return Optional.of(batch.from());
                }
            }
            return Optional.empty();
        }

        /// The one rule: a committed batch that the topic still wants goes only if a good copy stays elsewhere. Files
        /// that are set aside do not count, because no repair reads them.
        void drop(OffsetRange range) {
            for (var batch : BATCHES) {
                if (range.overlaps(batch)
                        && batch.from().value() < committedEnd()
                        && batch.to().value() > start()) {
                    assertTrue(
                            !isForeign()
                                    && (self.isArchived(batch.to())
                                            || (otherSharesHistory()
                                                    && otherHas(batch) instanceof RepairAnswer.Batches)),
                            () -> "the last good copy of " + batch + " goes: " + self + " " + facts);
                }
            }
        }
    }

    @Test
    void aClosedLogKeepsTheLastGoodCopy() {
        walk(() -> {
            var partition = new Partition();
            var self = partition.self;
            var machine = anyClosedState();
            var round = new RepairPace.Round(either(), either(), 0, 0);
            var hasHole = !round.isSound() && either();
            var found = hasHole ? partition.askForHole() : nothing();
            var log = new ClosedLog(
                    hasHole && self.isComplete() && either() ? HOLE.to() : SYNCED.end(),
                    at -> at.value() >= partition.committedEnd() && partition.is("unsynced"),
                    !self.isComplete() || either(),
                    hasHole || either());
            var effect = round(machine, round, found, self, log, any(List.of(0, 5_001, 60_001)));

            partition.run(machine, effect);

            assertTrue(machine.wantsRound());
            assertTrue(round.isSound() || !(effect instanceof Effect.Reopen));
            assertFalse(effect instanceof Effect.Cut, "a cut follows only a copy");
            if (effect instanceof Effect.KeepAside && !self.hasLeft()) {
                // With `page-cache`, even unsynced records may have been acknowledged.
                assertTrue(found.unanswered().isEmpty() && log.mayServeShort());
                assertTrue(!self.isComplete() || log.end().equals(HOLE.to()));
            }
        });
        assertEquals(Set.of(Effect.class.getPermittedSubclasses()), seen);
    }

    @Test
    void aRemnantKeepsTheLastGoodCopy() {
        walk(() -> {
            var partition = new Partition();
            var machine = anyClosedState();
            partition.run(machine, machine.whileRemnant(partition.self, either(), any(List.of(0, 5_001, 60_001))));
        });
        assertTrue(seen.containsAll(Set.of(Effect.Replace.class, Effect.Reopen.class)));
    }

    @Test
    void anOpenLogKeepsTheLastGoodCopy() {
        walk(() -> {
            var partition = new Partition();
            RepairMachine.afterOpenRound(partition.askForHole(), partition.self)
                    .ifPresent(end -> partition.drop(new OffsetRange(Offset.ZERO, end)));
        });
    }

    @Test
    void aLeaderThatLacksCommittedRecordsProvesNothing() {
        assertEquals(HOLE.from(), RepairMachine.provenEnd(HOLE, new RepairAnswer.Absent(), HOLE.to()));
    }

    @Test
    void aFailedOrOutdatedCopyOrCheckChangesNothing() {
        walk(() -> {
            var self = anyStanding();
            var machine = new RepairMachine();
            var succeeded = either();
            var isCurrent = either();
            assertEquals(
                    succeeded && isCurrent ? new Effect.Cut(HOLE.from()) : new Effect.Wait(),
                    machine.keptAside(HOLE.from(), succeeded, isCurrent));
            assertEquals(
                    succeeded && isCurrent && self.hasLeft() ? new Effect.Replace() : new Effect.Wait(),
                    machine.leaderChecked(self, succeeded ? Optional.empty() : Optional.of(HOLE.from()), isCurrent));
        });
    }

    @Test
    void aLogWithoutSegmentsIsReplacedOnceNobodyCountsOnIt() {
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

    @Test
    void aLogWithoutRoomServesOnlyIfItCanWriteOrLead() {
        walk(() -> {
            var wait = new RepairMachine().roomWait();
            wait.begun(100, 0);
            var log = new RoomWait.Log(either(), either(), either());
            var mayLead = either();
            var free = any(List.of(99, 100));
            var mayServe = log.mayBeReopened() && (free == 100 || (mayLead && !log.isPoisoned()));
            var resumed = log.isPoisoned() ? Step.REOPEN_AND_RESUME : Step.RESUME;
            assertEquals(mayServe ? resumed : Step.WAIT, wait.resume(log, () -> mayLead, bytes -> bytes <= free));

            var pause = log.isPoisoned() ? RoomWait.REOPEN_MILLIS : RoomWait.FOLLOW_MILLIS;
            var freeing = log.isPoisoned() ? Step.REOPEN : Step.FOLLOW;
            var mayFree = log.isPoisoned() ? log.mayBeReopened() : !log.hasRole();
            assertEquals(Step.WAIT, wait.meanwhile(log, pause - 1));
            assertEquals(mayFree ? freeing : Step.WAIT, wait.meanwhile(log, pause));
            assertEquals(Step.WAIT, wait.meanwhile(log, 2 * pause - 1));
        });
    }

    private Standing anyStanding() {
        var isComplete = either();
        var isLast = either();
        return new Standing(
                isComplete, isLast, !isComplete && either(), !isLast && either(), either() ? HOLE.to() : Offset.ZERO);
    }

    /// The log was reopened in vain at time 0, and closed again. The time of the next round decides whether that still
    /// counts, and whether the round is early.
    private RepairMachine anyClosedState() {
        var machine = new RepairMachine();
        assertEquals(new Effect.Reopen(), round(machine, SOUND, nothing(), LEFT, SYNCED, 0));
        machine.closed(true);
        for (int stalled = any(List.of(0, 7)); stalled > 0; stalled--) {
            machine.pace().hurry();
            var _ = round(machine, FAILED, nothing(), LEFT, SYNCED, 0);
        }
        if (either()) {
            machine.closedFrontDeleted();
        }
        var _ = machine.leaderChecked(LEFT, Optional.of(either() ? HOLE.to() : Offset.ZERO), true);
        return machine;
    }

    private static RepairFindings nothing() {
        return findings(LEFT, true);
    }

    private static RepairFindings findings(Standing self, boolean trustsArchive) {
        return new RepairFindings(
                new RepairSources(List.of(), Set.of(), false, 0, OptionalInt.empty()), self, trustsArchive);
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
