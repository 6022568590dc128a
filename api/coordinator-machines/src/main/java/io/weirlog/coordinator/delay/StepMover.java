package io.weirlog.coordinator.delay;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/// Decides the moves of one step during one leader epoch. One move is in flight at a time.
///
/// Each parcel leaves the step exactly once (Q7), by three rules:
///
/// 1. A move writes its parcels and its checkpoint in one transaction.
/// 2. It commits only after the checkpoint was appended in this mover's leader epoch ([#mayCommit]). So the log of a
///    later leader already has each checkpoint that can still commit.
/// 3. A new mover, or one whose move has failed, waits until its whole log is decided. Then it continues from the last
///    committed checkpoint.
public final class StepMover {
    /// Parcels that become ready within this time share a transaction.
    private static final long PAUSE_MILLIS = 200;
    /// The same for parcels that are due, because somebody waits for them.
    private static final long DUE_PAUSE_MILLIS = 10;
    /// A due parcel overtakes those that wait ahead of it, which are filed anew. These two limit that in one move.
    private static final int OVERTAKEN_PARCELS_MAX = 128;
    private static final int OVERTAKEN_BYTES_MAX = 64 << 10;
    /// The first parcel is read again after this time, because the clock may jump or its topic may be deleted.
    private static final long WAIT_MILLIS_MAX = 10_000;
    /// Bounds the search for the last checkpoint in a step from which no parcel has moved for a long time.
    private static final long CHECKPOINT_INTERVAL_BYTES = 64 << 20;
    /// Limits the pages counted in one call, so that counting a large backlog does not delay moves.
    private static final int COUNTED_PAGES_MAX = 16;
    /// A parcel that must leave this much earlier than one ahead of it was filed by a wrong clock.
    private static final long DISORDER_MILLIS = 60_000;

    private final int step;
    private final StepLog log;
    private final Function<DelayedBatch.Address, Target> targets;
    /// Covers the parcels from `cursor` to `countedOffset`.
    private final Tally tally = new Tally();

    private boolean loaded;
    private boolean backlogCounted;
    private OptionalLong awaitedOffset = OptionalLong.empty();
    private Optional<Move> inFlight = Optional.empty();
    private StepLog.Checkpoint stored = new StepLog.Checkpoint(0, 0, List.of());
    /// The read position. It may be ahead of the checkpoint's cursor, but no parcel lies between the two.
    private long cursor;
    private long countedOffset;
    private long bytesSinceCheckpoint;
    private long arrivedRecords;
    private long arrivedOffset;
    private long nextLookMillis = Long.MIN_VALUE;
    /// The parcels before this offset leave at once, because they would hold up the one at it.
    private long misfiledOffset;
    /// The latest time at which a counted parcel from `misfiledOffset` on leaves.
    private long latestLeaveMillis = Long.MIN_VALUE;

    /// The closed topics that have overdue parcels here.
    private Set<TopicId> closed = Set.of();

    public sealed interface Action {
        /// Call [StepMover#committed] if the transaction commits. Otherwise ask again, but only after the
        /// attempt has ended: it must not request its commit later.
        record Write(Move move) implements Action {}

        /// Ask again when the stable offset passes `offset`, or after `millis` at the latest.
        record Wait(long offset, long millis) implements Action {}
    }

    public StepMover(int step, StepLog log, Function<DelayedBatch.Address, Target> targets) {
        this.step = step;
        this.log = log;
        this.targets = targets;
    }

    /// Returns the next action. The call may be repeated after the log has thrown an exception.
    public Action next(long nowMillis) {
        long stable = log.stableOffset();
        if ((!loaded || inFlight.isPresent()) && !load(stable)) {
            return new Action.Wait(stable, WAIT_MILLIS_MAX);
        }
        count(stable, nowMillis);
        backlogCounted |= countedOffset >= stable;
        noteOpenings();
        if (nowMillis >= nextLookMillis || nextLookMillis - nowMillis > WAIT_MILLIS_MAX) {
            var move = plan(stable, nowMillis);
            if (!move.taken().isEmpty()
                    || (countedOffset >= stable && bytesSinceCheckpoint > CHECKPOINT_INTERVAL_BYTES)) {
                inFlight = Optional.of(move);
                return new Action.Write(move);
            }
            advanceTo(move.checkpoint().cursor());
        }
        return new Action.Wait(countedOffset, cursor < stable ? nextLookMillis - nowMillis : WAIT_MILLIS_MAX);
    }

    /// Returns whether the log is still in the leader epoch of the move's checkpoint. Thread-safe.
    ///
    /// @param leaderEpoch the epoch in which the move's checkpoint was appended
    public boolean mayCommit(int leaderEpoch) {
        return leaderEpoch == log.leaderEpoch();
    }

    public void committed() {
        var move = inFlight.orElseThrow();
        inFlight = Optional.empty();
        move.taken().stream()
                .filter(held -> held.offset() < countedOffset)
                .forEach(held -> tally.remove(held.parcel()));
        stored = move.checkpoint();
        bytesSinceCheckpoint = 0;
        advanceTo(stored.cursor());
    }

    /// The last checkpoint that is known to be committed. The log before its cursor may be deleted.
    public StepLog.Checkpoint checkpoint() {
        return stored;
    }

    /// Returns the offset up to which [#counts] cover the log.
    public long countedOffset() {
        return countedOffset;
    }

    /// Returns the number of all records that this mover has counted, including those that have left.
    public long arrivedRecords() {
        return arrivedRecords;
    }

    /// Returns the offset after the last counted parcel.
    public long arrivedOffset() {
        return arrivedOffset;
    }

    public boolean hasCountedBacklog() {
        return backlogCounted;
    }

    /// Returns the record counts by topic. They are too low until [#hasCountedBacklog] is true.
    public List<Tally.Count> counts() {
        return tally.counts();
    }

    private void advanceTo(long offset) {
        cursor = Math.max(cursor, offset);
        countedOffset = Math.max(countedOffset, cursor);
    }

    private boolean load(long stable) {
        awaitedOffset = OptionalLong.of(awaitedOffset.orElseGet(log::endOffset));
        if (stable < awaitedOffset.getAsLong()) {
            return false;
        }
        long start = log.startOffset();
        stored = lastCheckpoint(start, stable).orElse(stored);
        if (inFlight.filter(move -> move.checkpoint().equals(stored)).isPresent()) {
            committed();
        }
        advanceTo(Math.max(start, stored.cursor()));
        inFlight = Optional.empty();
        awaitedOffset = OptionalLong.empty();
        nextLookMillis = Long.MIN_VALUE;
        loaded = true;
        return true;
    }

    /// Searches backwards, in windows that double.
    private Optional<StepLog.Checkpoint> lastCheckpoint(long start, long end) {
        Optional<StepLog.Checkpoint> last = Optional.empty();
        for (long to = end, width = 4; to > start && last.isEmpty(); to -= width, width *= 2) {
            long from = Math.max(start, to - width);
            while (from < to) {
                var page = log.read(from);
                for (var entry : page.entries()) {
                    if (entry instanceof StepLog.Checkpoint checkpoint) {
                        last = Optional.of(checkpoint);
                    }
                }
                from = page.next();
            }
        }
        return last;
    }

    private void count(long stable, long nowMillis) {
        for (int pages = 0; pages < COUNTED_PAGES_MAX && countedOffset < stable; pages++) {
            var page = log.read(countedOffset);
            for (var entry : page.entries()) {
                switch (entry) {
                    case StepLog.Held held -> {
                        tally.add(held.parcel());
                        arrivedRecords += held.parcel().content().count();
                        arrivedOffset = held.offset() + 1;
                        noteOrder(held, nowMillis);
                        bytesSinceCheckpoint += Tally.storedBytes(held.parcel());
                    }
                    case StepLog.Checkpoint _ -> bytesSinceCheckpoint = 0;
                }
            }
            countedOffset = page.next();
        }
    }

    private void noteOrder(StepLog.Held held, long nowMillis) {
        long leaveMillis = DelaySteps.leaveMillis(step, held, held.enteredMillis());
        if (leaveMillis + DISORDER_MILLIS < latestLeaveMillis) {
            misfiledOffset = held.offset();
            latestLeaveMillis = leaveMillis;
        }
        latestLeaveMillis = Math.max(latestLeaveMillis, leaveMillis);
        nextLookMillis = Math.min(nextLookMillis, Math.max(leaveMillis, nowMillis + DUE_PAUSE_MILLIS));
    }

    /// Files all parcels anew when a closed topic opens, because its overdue ones would wait for minutes more.
    private void noteOpenings() {
        var still = new HashSet<TopicId>();
        for (var count : tally.counts()) {
            if (count.overdueRecords() == 0) {
                continue;
            }
            var any = new DelayedBatch.Address(
                    new TopicPartition(count.topicId(), 0), count.topic(), 0, count.generation());
            if (targets.apply(any) instanceof Target.Closed) {
                still.add(count.topicId());
            } else if (closed.contains(count.topicId())) {
                misfiledOffset = countedOffset;
                nextLookMillis = Long.MIN_VALUE;
            }
        }
        closed = still;
    }

    /// Takes the parcels that are ready, and sets the time of the next check.
    private Move plan(long stable, long nowMillis) {
        var plan = new Plan(nowMillis);
        long offset = cursor;
        while (offset < stable) {
            var page = log.read(offset);
            for (var entry : page.entries()) {
                if (entry instanceof StepLog.Held held && !plan.consider(held)) {
                    return plan.end(held.offset());
                }
            }
            offset = page.next();
        }
        return plan.end(offset);
    }

    private final class Plan {
        private final long nowMillis;
        private final Move move = new Move(cursor, stored);
        /// The parcels that were considered and not taken, in their order.
        private final List<StepLog.Held> waiting = new ArrayList<>();

        private int parcelsLeft = OVERTAKEN_PARCELS_MAX;
        private long bytesLeft = OVERTAKEN_BYTES_MAX;
        private boolean isFull;

        Plan(long nowMillis) {
            this.nowMillis = nowMillis;
        }

        /// Returns whether a later parcel could still be taken.
        boolean consider(StepLog.Held held) {
            boolean isReady = waiting.isEmpty() ? mayLeave(held) : dueMillis(held) <= nowMillis;
            waiting.add(held);
            if (!isReady) {
                bytesLeft -= Tally.storedBytes(held.parcel());
                // Filing a postponed parcel anew would lengthen its next wait.
                return --parcelsLeft >= 0 && bytesLeft >= 0 && held.parcel().postponements() == 0;
            }
            while (!waiting.isEmpty()) {
                var first = waiting.getFirst();
                isFull = !move.add(first, targets.apply(first.parcel().address()), nowMillis);
                if (isFull) {
                    return false;
                }
                waiting.removeFirst();
            }
            return true;
        }

        private boolean mayLeave(StepLog.Held held) {
            var target = targets.apply(held.parcel().address());
            return held.offset() < misfiledOffset
                    || DelaySteps.leaveMillis(step, held, nowMillis) <= nowMillis
                    || target instanceof Target.Deleted
                    || target instanceof Target.Restored
                    || target instanceof Target.Superseded;
        }

        /// A postponed parcel is in no hurry.
        private static long dueMillis(StepLog.Held held) {
            return held.parcel().postponements() > 0
                    ? Long.MAX_VALUE
                    : held.parcel().dueMillis();
        }

        /// @param offset where the search has ended
        Move end(long offset) {
            if (waiting.isEmpty()) {
                move.advanceTo(offset);
                nextLookMillis = nowMillis + PAUSE_MILLIS;
                return move;
            }
            move.advanceTo(waiting.getFirst().offset());
            boolean pauses = !move.taken().isEmpty();
            long leaveMillis = DelaySteps.leaveMillis(step, waiting.getFirst(), nowMillis);
            long dueMillis = waiting.stream().mapToLong(Plan::dueMillis).min().orElseThrow();
            long lookMillis = Math.min(dueMillis, Math.max(leaveMillis, nowMillis + (pauses ? PAUSE_MILLIS : 0)));
            nextLookMillis = isFull
                    ? nowMillis
                    : nowMillis + Math.clamp(lookMillis - nowMillis, pauses ? DUE_PAUSE_MILLIS : 1, WAIT_MILLIS_MAX);
            return move;
        }
    }
}
