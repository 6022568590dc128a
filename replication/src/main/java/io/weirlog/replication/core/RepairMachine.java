package io.weirlog.replication.core;

import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides when one replica's damaged log is repaired, and when it is reopened, cut, deleted or replaced (L3).
///
/// ```
/// log      after a round                                      next
/// open     no damage is left                                  nothing
///          damage is left                                     another round after a pause; it serves the rest
///          another replica has deleted the lost offsets       a leader deletes it too
///          they are archived, but the repair fails            the local copy is deleted, once the store has it (A9)
///          a complete replica contradicts a lost offset,      closed
///          or rewriting keeps meeting other damage
/// closed   no damage is left                                  opened again, once it has left or is the last complete
///          none was found, twice within a minute              replaced by an empty log, once it has left
///          the leader does not reach the damaged offset       copied aside and cut there, once it has left
///          nobody has an offset that may be torn              the same, if no other replica is complete
///          the leader has deleted that offset                 deleted here too, once it has left
///          another replica has deleted it                     deleted here too, if this is the last complete one
///          it is archived, and the store has it               deleted here, once it has left or is the last complete
///          the leader declines                                replaced by an empty log, once it has left
///          eight rounds failed although nothing is lost       the same, if the disk has room for both logs
///          other damage is left                               another round after a pause
/// remnant  (it has no rounds)                                 replaced by an empty log, once it has left
/// ```
///
/// The leader may have damage that nobody has noticed. A log with segments is therefore replaced only after the leader
/// has supplied all its offsets, and until then it supplies the leader's repair.
///
/// "It has left" means that the replica has left the in-sync and eligible sets. Each event is a method. A round runs on
/// disk threads, so it collects its evidence apart, in [RepairFindings].
public final class RepairMachine {
    /// The longest time for which a starting broker waits for a damaged replica's removal from the in-sync set.
    private static final long LEAVING_MILLIS_MAX = 30_000;
    /// The pause before the last complete replica tries again to open a log that cannot be repaired.
    private static final long LAST_REPLICA_RETRY_MILLIS = 5_000;

    private static final long FRUITLESS_MILLIS = 60_000;
    private static final int STALLED_ROUNDS_MIN = 8;

    private final RepairPace pace = new RepairPace();
    private final RoomWait roomWait = new RoomWait();
    private Outage outage = Outage.NONE;
    private long outageMillis;
    private boolean isWanted;
    private boolean isRunning;
    private boolean wasEarly;
    private boolean closedIsRepaired;
    private int closedRounds;
    private int stalledRounds;
    private long fruitlessMillis = Long.MIN_VALUE / 2;
    /// The offset at which the last check of the leader has failed.
    private Offset unproven = Offset.ZERO;

    /// The condition on which a replica without an open log returns to service.
    public enum Outage {
        NONE,
        UNTIL_REPAIRED,
        /// No segment is left, so the replacement needs no check.
        UNTIL_REPLACED,
        /// The failure may be transient, so the last complete replica, which cannot leave, opens its log again.
        UNTIL_REPLACED_OR_RETRIED,
        UNTIL_HARMLESS
    }

    /// The remedy for an I/O failure of an open log.
    public enum Remedy {
        AWAIT_ROOM,
        CLOSE_FOR_REPAIR,
        FAIL_DIRECTORY
    }

    /// The next step for a closed log.
    public sealed interface Effect {
        record Wait() implements Effect {}

        record Reopen() implements Effect {}

        /// Sets the log aside, and opens an empty one.
        record Replace() implements Effect {}

        record DeleteBefore(Offset end) implements Effect {}

        /// Copies the tail aside, and leads to [RepairMachine#keptAside].
        record KeepAside(Offset from) implements Effect {}

        record Cut(Offset from) implements Effect {}

        /// Reads the log's offsets from the leader, and leads to [RepairMachine#leaderChecked].
        record CheckLeader(Offset from) implements Effect {}
    }

    /// @param mayServeShort whether the replica may serve although it lacks committed records
    public record ClosedLog(Offset end, Predicate<Offset> mayBeTornAt, boolean mayServeShort, boolean hasRoomForCopy) {}

    /// After a failed sync the contents of the disk are unknown (L6), even if the cause is a full disk.
    public static Remedy storageFailed(boolean isFull, boolean isDamaged, boolean hasSyncFailed) {
        if (hasSyncFailed || (!isFull && !isDamaged)) {
            return Remedy.FAIL_DIRECTORY;
        }
        return isFull ? Remedy.AWAIT_ROOM : Remedy.CLOSE_FOR_REPAIR;
    }

    public void stopped(Outage until, long nowMillis) {
        outage = until;
        outageMillis = nowMillis;
    }

    public void resumed() {
        outage = Outage.NONE;
    }

    /// Decides whether an outage ends without a round.
    ///
    /// @param isHarmless whether serving the log as it is cannot make others lose records
    public Effect whileStopped(Standing self, boolean isHarmless, long nowMillis) {
        return switch (outage) {
            case NONE, UNTIL_REPAIRED -> new Effect.Wait();
            case UNTIL_REPLACED -> onlyIf(self.hasLeft(), new Effect.Replace());
            case UNTIL_REPLACED_OR_RETRIED ->
                self.hasLeft() ? new Effect.Replace() : onlyIf(retries(self, nowMillis), new Effect.Reopen());
            case UNTIL_HARMLESS -> onlyIf(isHarmless, new Effect.Reopen());
        };
    }

    private boolean retries(Standing self, long nowMillis) {
        return self.isLast() && nowMillis - outageMillis >= LAST_REPLICA_RETRY_MILLIS;
    }

    /// Decides for a log that has lost its first segment or its epochs. Its checks are paced like failed rounds.
    public Effect whileRemnant(Standing self, boolean mayBeTransient, long nowMillis) {
        if (self.hasLeft() && isRoundDue(nowMillis)) {
            roundBegun(nowMillis);
            roundEnded(new RepairPace.Round(false, false, 0, 0), nowMillis);
            return checkLeader(self);
        }
        return onlyIf(mayBeTransient && !isRunning && retries(self, nowMillis), new Effect.Reopen());
    }

    public boolean isLeaving(Standing self, long nowMillis) {
        return outage != Outage.NONE
                && nowMillis - outageMillis < LEAVING_MILLIS_MAX
                && self.isComplete()
                && !self.isLast();
    }

    public RepairPace pace() {
        return pace;
    }

    public RoomWait roomWait() {
        return roomWait;
    }

    /// Returns the number of rounds since the log was closed, except early ones.
    public int closedRounds() {
        return closedRounds;
    }

    public boolean wantsRound() {
        return isWanted;
    }

    public boolean isIdle() {
        return !isWanted && !isRunning;
    }

    public boolean isRoundDue(long nowMillis) {
        return isWanted && !isRunning && pace.mayBegin(nowMillis);
    }

    public void wantRound(boolean wanted) {
        isWanted = wanted;
    }

    /// Records the start or end of a round, a copy or a check. No round begins while one of them runs.
    public void running(boolean runs) {
        isRunning = runs;
    }

    public void closed(boolean wasOpen) {
        if (wasOpen) {
            // A closed log has other remedies than an open one. A failed reopening changes nothing.
            pace.conditionsChanged();
        }
        closedIsRepaired = false;
        closedRounds = 0;
        stalledRounds = 0;
    }

    public void roundBegun(long nowMillis) {
        isWanted = false;
        pace.begun(nowMillis);
    }

    /// Precedes [#afterOpenRound] or [#afterClosedRound]. Neither follows if the log was closed or reopened meanwhile.
    public void roundEnded(RepairPace.Round round, long nowMillis) {
        isWanted |= !round.isSound();
        wasEarly = pace.isEarly();
        pace.ended(round, nowMillis);
    }

    /// Returns the offset before which an open log deletes its records. The topic loses nothing: they are archived, or
    /// a new leader has merely missed its predecessor's last deletion.
    public static Optional<Offset> afterOpenRound(RepairFindings found, Standing self) {
        return found.deletedEnd()
                .filter(end -> found.unanswered().isEmpty() || self.isArchived(end))
                // Delete the unrepaired archived segment, because the disk may never have room for its repair. The
                // next segment's snapshot keeps the producer state.
                .or(() -> found.unrepairedEnd().filter(self::isArchived));
    }

    public Effect afterClosedRound(
            RepairPace.Round round, RepairFindings found, Standing self, ClosedLog log, long nowMillis) {
        closedIsRepaired |= round.hasRepaired();
        closedRounds += wasEarly ? 0 : 1;
        isWanted = true;
        if (!self.hasLeft() || round.hasRepaired() || !found.lost().isEmpty()) {
            stalledRounds = 0;
        } else if (!wasEarly) {
            stalledRounds++;
        }
        if (!self.hasLeft() && !self.isLast()) {
            // Even reopening may truncate an unsynced tail, so the replica first leaves the in-sync set if it can.
            return new Effect.Wait();
        }
        var pauseMillis = self.hasLeft() ? FRUITLESS_MILLIS : LAST_REPLICA_RETRY_MILLIS;
        var refusal = found.leaderRefusal().filter(given -> isBinding(given, log));
        Optional<Effect> deletion = found.deletedEnd().map(Effect.DeleteBefore::new);
        if (round.isSound() && (closedIsRepaired || nowMillis - fruitlessMillis > pauseMillis)) {
            fruitlessMillis = closedIsRepaired ? fruitlessMillis : nowMillis;
            return new Effect.Reopen();
        } else if (self.hasLeft() && round.isSound()) {
            return checkLeader(self);
        } else if (found.deletedEnd().filter(self::isArchived).isPresent()) {
            return deletion.orElseThrow();
        } else if (self.hasLeft() && refusal.isPresent()) {
            return switch (refusal.get().answer()) {
                case RepairAnswer.Absent() -> new Effect.KeepAside(refusal.get().at());
                case RepairAnswer.Deleted _ -> deletion.orElseGet(Effect.Wait::new);
                case RepairAnswer.Declined() -> checkLeader(self);
                case RepairAnswer.Batches _, RepairAnswer.Damaged _, RepairAnswer.Unavailable() -> new Effect.Wait();
            };
        } else if (self.isLast() && found.unanswered().isEmpty()) {
            return deletion.or(() -> tornTail(found, self, log)).orElseGet(Effect.Wait::new);
        }
        var isStalled = !wasEarly && stalledRounds >= STALLED_ROUNDS_MIN;
        return onlyIf(isStalled && log.hasRoomForCopy(), checkLeader(self));
    }

    /// A leader of another history knows nothing about this log's records. A torn end is cut all the same, as by a
    /// start.
    private static boolean isBinding(RepairFindings.Refusal refusal, ClosedLog log) {
        return !refusal.isOfOtherHistory()
                || (refusal.answer() instanceof RepairAnswer.Absent
                        && log.mayBeTornAt().test(refusal.at()));
    }

    /// Gives up damage that may be a torn write, which can look like a flipped bit.
    ///
    /// A power failure leaves no complete replica, and the election then waits for this log. A complete replica may
    /// not have lost its power, so it gives up only damage that no committed batch follows.
    private static Optional<Effect> tornTail(RepairFindings found, Standing self, ClosedLog log) {
        return found.lost().stream()
                .findFirst()
                .filter(range -> !self.isComplete() || !range.to().isBefore(log.end()))
                .filter(range -> log.mayBeTornAt().test(range.from()) && log.mayServeShort())
                .map(range -> new Effect.KeepAside(range.from()));
    }

    public void closedFrontDeleted() {
        closedIsRepaired = true;
    }

    /// @param isCurrent whether the closed log and the leader epoch are the same as when the copy began
    public Effect keptAside(Offset from, boolean mayCut, boolean isCurrent) {
        isRunning = false;
        return onlyIf(mayCut && isCurrent, new Effect.Cut(from));
    }

    private Effect checkLeader(Standing self) {
        return onlyIf(self.hasLeft() && self.hasLeader(), new Effect.CheckLeader(unproven));
    }

    /// Returns the offset up to which the leader's answer makes this log's copy dispensable.
    ///
    /// @param committedEnd the leader must have every offset before it, unless it has deleted that offset
    public static Offset provenEnd(OffsetRange asked, RepairAnswer answer, Offset committedEnd) {
        return switch (answer) {
            case RepairAnswer.Batches batches -> batches.next();
            case RepairAnswer.Deleted(var start) -> start;
            // The leader may lack the uncommitted rest of this epoch, which a follower would truncate anyway.
            case RepairAnswer.Absent() -> asked.from().isBefore(committedEnd) ? asked.from() : asked.to();
            case RepairAnswer.Damaged _, RepairAnswer.Declined(), RepairAnswer.Unavailable() -> asked.from();
        };
    }

    /// The next check begins where this one has failed, so that waiting reads little. Only a check of the whole log
    /// allows the replacement, because the leader or its disk may have changed meanwhile.
    ///
    /// @param isCurrent whether the closed log and the leader epoch are the same as when the check began
    public Effect leaderChecked(Standing self, Optional<Offset> failedAt, boolean isCurrent) {
        isRunning = false;
        var wasWhole = unproven.equals(Offset.ZERO);
        unproven = failedAt.orElse(Offset.ZERO);
        return onlyIf(
                failedAt.isEmpty() && isCurrent && self.hasLeft(), wasWhole ? new Effect.Replace() : checkLeader(self));
    }

    private static Effect onlyIf(boolean condition, Effect effect) {
        return condition ? effect : new Effect.Wait();
    }
}
