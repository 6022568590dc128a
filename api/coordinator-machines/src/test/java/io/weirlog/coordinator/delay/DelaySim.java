package io.weirlog.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;

/// Runs the movers of all steps on model logs. Transactions advance one append at a time, while leaders change, former
/// leaders go on, answers are lost, clocks jump, and topics fail or are deleted.
final class DelaySim {
    private static final int TOPICS = 4;
    private static final int BATCH_BYTES = 1_000;

    /// Each breaks one rule of [StepMover].
    enum Bug {
        NONE,
        COMMIT_IN_ANY_EPOCH,
        LOAD_BEFORE_THE_LOG_IS_DECIDED,
        UNKNOWN_OUTCOME_COUNTS_AS_COMMIT,
        /// As in Apache Pulsar's issue 22716.
        DUE_TIMES_LOST_AT_RESTART
    }

    private enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    private final Random random;
    private final Bug bug;
    private final List<Step> steps = new ArrayList<>();
    private final List<Transaction> open = new ArrayList<>();
    private final Map<String, Target> targets = new HashMap<>();
    private final Map<ByteString, DelayedBatch> undelivered = new HashMap<>();
    private long nowMillis = 1_000_000_000;
    private int putCount;
    private long latenessMillisMax;

    DelaySim(long seed, Bug bug) {
        this.random = new Random(seed);
        this.bug = bug;
        for (int number = 0; number < DelaySteps.COUNT; number++) {
            steps.add(new Step(number));
        }
    }

    private record Stored(StepLog.Entry entry, Supplier<State> state) {}

    private final class Step {
        final int number;
        final List<Stored> log = new ArrayList<>();
        long start;
        Leader leader;

        Step(int number) {
            this.number = number;
            this.leader = new Leader(this, 0);
        }

        void append(DelayedBatch parcel, Supplier<State> state) {
            log.add(new Stored(new StepLog.Held(log.size(), nowMillis, parcel), state));
        }
    }

    private final class Leader implements StepLog {
        final Step step;
        final int epoch;
        final StepMover mover;
        final long inheritedEnd;
        boolean busy;
        long wakeOffset = -1;
        long wakeMillis;

        Leader(Step step, int epoch) {
            this.step = step;
            this.epoch = epoch;
            this.inheritedEnd = endOffset();
            this.mover = new StepMover(step.number, this, address -> target(address.topic()));
        }

        @Override
        public int leaderEpoch() {
            return epoch;
        }

        @Override
        public long startOffset() {
            return step.start;
        }

        @Override
        public long stableOffset() {
            int offset = (int) step.start;
            while (offset < step.log.size() && step.log.get(offset).state().get() != State.OPEN) {
                offset++;
            }
            return offset;
        }

        @Override
        public long endOffset() {
            return bug == Bug.LOAD_BEFORE_THE_LOG_IS_DECIDED ? stableOffset() : step.log.size();
        }

        @Override
        public StepLog.Page read(long from) {
            assertTrue(from >= step.start && from < stableOffset(), "a read outside the log");
            long next = Math.min(stableOffset(), from + 1 + random.nextInt(4));
            return new StepLog.Page(
                    step.log.subList((int) from, (int) next).stream()
                            .filter(stored -> stored.state().get() == State.COMMITTED)
                            .map(stored -> decoded(stored.entry()))
                            .toList(),
                    next);
        }

        private StepLog.Entry decoded(StepLog.Entry entry) {
            return bug == Bug.DUE_TIMES_LOST_AT_RESTART
                            && epoch > 0
                            && entry instanceof StepLog.Held(var offset, var entered, var parcel)
                    ? new StepLog.Held(offset, entered, new DelayedBatch(parcel.address(), 0, 0, parcel.content()))
                    : entry;
        }

        boolean isAwake() {
            return !busy && (nowMillis >= wakeMillis || stableOffset() > wakeOffset);
        }

        void turn() {
            switch (mover.next(nowMillis)) {
                case StepMover.Action.Write(var move) -> open.add(new Transaction(this, move));
                case StepMover.Action.Wait(var offset, var millis) -> {
                    wakeOffset = offset;
                    wakeMillis = nowMillis + millis;
                }
            }
            assertTrue(
                    !mover.hasCountedBacklog() || stableOffset() >= inheritedEnd,
                    "Q7: counted before the log is decided");
            step.start = Math.max(step.start, mover.checkpoint().cursor());
        }
    }

    private final class Transaction {
        final Leader leader;
        final Move move;
        final long decidedMillis = nowMillis;
        final List<Runnable> appends = new ArrayList<>();
        State state = State.OPEN;
        boolean vetoed;
        boolean answered;

        Transaction(Leader leader, Move move) {
            this.leader = leader;
            this.move = move;
            leader.busy = true;
            leader.wakeOffset = -1;
            move.passed()
                    .forEach((next, parcels) -> appends.add(
                            () -> parcels.forEach(parcel -> steps.get(next).append(parcel, () -> state))));
            appends.add(() -> {
                leader.step.log.add(new Stored(move.checkpoint(), () -> state));
                vetoed |= !leader.mover.mayCommit(leader.step.leader.epoch) && bug != Bug.COMMIT_IN_ANY_EPOCH;
            });
            Collections.shuffle(appends, random);
        }

        /// The mover's attempt ends. A commit that it has requested may still happen, and appends may still arrive.
        void timeOut() {
            vetoed |= !appends.isEmpty() || random.nextBoolean();
            answer(bug == Bug.UNKNOWN_OUTCOME_COUNTS_AS_COMMIT);
        }

        void advance() {
            if (!appends.isEmpty()) {
                appends.removeLast().run();
                return;
            }
            open.remove(this);
            state = vetoed ? State.ABORTED : State.COMMITTED;
            if (!vetoed) {
                move.delivered().values().forEach(batch -> deliver(batch, decidedMillis));
            }
            answer(!vetoed);
        }

        private void answer(boolean committed) {
            if (!answered) {
                answered = true;
                leader.busy = false;
                if (committed) {
                    leader.mover.committed();
                }
            }
        }
    }

    private void deliver(List<DelayedBatch> batch, long decidedMillis) {
        assertTrue(
                batch.stream().mapToInt(parcel -> parcel.content().batchBytes()).sum() <= BATCH_BYTES);
        for (var parcel : batch) {
            var put = Optional.ofNullable(undelivered.remove(parcel.content().records()))
                    .orElseThrow(() -> new AssertionError("Q7: delivered twice"));
            assertTrue(put.dueMillis() <= decidedMillis, "Q7: delivered early");
            latenessMillisMax = Math.max(latenessMillisMax, decidedMillis - put.dueMillis());
        }
    }

    private Target target(String topic) {
        return targets.getOrDefault(topic, new Target.Open(BATCH_BYTES, false));
    }

    void set(int topic, Target target) {
        targets.merge("t" + topic, target, (old, next) -> old instanceof Target.Deleted ? old : next);
    }

    void put(int topic, long delayMillis) {
        var partition = new TopicPartition(new TopicId(new UUID(1, topic)), 0);
        var content = new DelayedBatch.Content(
                ByteString.copyFromUtf8("p" + putCount++), 1, 1 + random.nextInt(BATCH_BYTES), true);
        var parcel = new DelayedBatch(
                new DelayedBatch.Address(partition, "t" + topic, 0), nowMillis + delayMillis, 0, content);
        undelivered.put(content.records(), parcel);
        steps.get(DelaySteps.stepFor(delayMillis)).append(parcel, () -> State.COMMITTED);
    }

    /// Lets the time pass without faults. Transactions take no time.
    void run(long millis) {
        long endMillis = nowMillis + millis;
        while (true) {
            while (!open.isEmpty()) {
                open.getFirst().advance();
            }
            boolean idle = true;
            long nextMillis = endMillis;
            for (var step : steps) {
                if (step.leader.isAwake()) {
                    step.leader.turn();
                    idle = false;
                }
                nextMillis = Math.min(nextMillis, step.leader.wakeMillis);
            }
            if (idle && nowMillis == endMillis) {
                return;
            }
            nowMillis = idle ? nextMillis : nowMillis;
        }
    }

    void runWithFaults() {
        for (int i = 0; i < 1_500; i++) {
            disturb(random.nextInt(100), steps.get(random.nextInt(5)));
        }
        targets.values().removeIf(target -> !(target instanceof Target.Deleted));
        run(0);
        assertEquals(undelivered.size(), counted() + dropped(), "Q7: records that wait or were dropped");
        run(600_000);
        assertEquals(0, counted(), "Q7: records that never leave");
        assertEquals(undelivered.size(), dropped(), "Q7: records that are lost uncounted");
        assertEquals(
                dropped(),
                steps.stream()
                        .flatMap(step -> step.leader.mover.checkpoint().drops().stream())
                        .mapToLong(StepLog.Drop::records)
                        .sum(),
                "Q7: dropped records by topic");
        undelivered
                .values()
                .forEach(parcel -> assertEquals(
                        new Target.Deleted(), target(parcel.address().topic())));
    }

    private void disturb(int dice, Step step) {
        nowMillis += random.nextInt(100);
        if (dice < 10) {
            put(random.nextInt(TOPICS), random.nextInt(1_000 << step.number));
        } else if (dice < 15) {
            step.leader = new Leader(step, step.leader.epoch + 1);
        } else if (dice < 17) {
            set(
                    random.nextInt(TOPICS),
                    random.nextInt(3) == 0
                            ? new Target.Unavailable()
                            : new Target.Open(BATCH_BYTES, random.nextInt(4) == 0));
        } else if (dice < 18) {
            nowMillis += random.nextInt(-10_000, 10_000);
        } else if (dice < 19 && random.nextInt(20) == 0) {
            set(0, new Target.Deleted());
        } else if (dice < 19) {
            var restored = new TopicPartition(new TopicId(new UUID(1, TOPICS)), 0);
            set(1, new Target.Restored(new DelayedBatch.Address(restored, "t" + TOPICS, 0)));
        } else if (dice < 23 && !open.isEmpty()) {
            open.get(random.nextInt(open.size())).timeOut();
        } else if (dice < 55 && !open.isEmpty()) {
            open.get(random.nextInt(open.size())).advance();
        } else if (!step.leader.busy) {
            step.leader.turn();
        }
    }

    long counted() {
        return steps.stream()
                .flatMap(step -> step.leader.mover.counts().stream())
                .mapToLong(Tally.Count::records)
                .sum();
    }

    private long dropped() {
        return steps.stream()
                .mapToLong(step -> step.leader.mover.checkpoint().droppedRecords())
                .sum();
    }

    long latenessMillisMax() {
        return latenessMillisMax;
    }

    /// How often parcels were written to any step.
    long copies() {
        return steps.stream()
                .flatMap(step -> step.log.stream())
                .filter(stored -> stored.entry() instanceof StepLog.Held)
                .count();
    }
}
