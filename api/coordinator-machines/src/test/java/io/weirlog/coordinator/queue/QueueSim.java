package io.weirlog.coordinator.queue;

import io.weirlog.common.Invariant;
import io.weirlog.coordinator.group.SimQueue;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;

/// Runs real queue machines with simulated partitions, workers, movers, transactions and network, all from one seed.
///
/// Faults are on for some seconds. After that the queues must finish each job. A broken invariant throws an
/// [io.weirlog.common.InvariantViolation].
///
/// The codec, the leaders' scan of real batches, the real movers and delay are left out.
final class QueueSim {
    private static final long FAULT_MILLIS = 3000;
    private static final long END_MILLIS = 150_000;

    final SplittableRandom random;
    final SimQueue time = new SimQueue();
    final SimTopics topics = new SimTopics();
    final SimHistory history = new SimHistory(topics);
    /// The committed records of the coordinator's partition.
    final List<QueueRecord> log = new ArrayList<>();

    final List<String> queues;
    final QueueSwitches switches;
    final boolean isMemoryTight;
    final boolean kicksAlone;
    private final boolean prints;
    private final int lossPercent;
    private final Map<String, Long> counts = new HashMap<>();
    /// Whether workers ask for leases ahead. Set it before the run.
    boolean leasesAhead;

    private SimCoordinator coordinator;
    private long ids;

    record Result(Map<String, Long> counts, long traceHash) {}

    QueueSim(long seed, Optional<QueueBug> bug, boolean prints) {
        this(seed, bug, prints, false);
    }

    /// @param prints whether to print each step
    /// @param kicksAlone whether clients also write dead letters and kick single ones
    QueueSim(long seed, Optional<QueueBug> bug, boolean prints, boolean kicksAlone) {
        this.kicksAlone = kicksAlone;
        this.prints = prints;
        random = new SplittableRandom(seed);
        queues = random.nextInt(5) == 0 ? List.of("first", "second") : List.of("first");
        switches = new QueueSwitches(bug, any(List.of(1, 3, 500)));
        isMemoryTight = random.nextInt(4) == 0;
        lossPercent = any(List.of(0, 1, 4));
        coordinator = new SimCoordinator(this);
    }

    Result run() {
        SimOperator.TOPICS.forEach(topics::addPartition);
        coordinator.topicsChanged(topics.now());
        var operator = new SimOperator(this);
        int producers = 0;
        for (var queue : queues) {
            operator.create(queue);
            for (int workers = random.nextInt(1, 5); workers > 0; workers--) {
                new SimWorker(this, queue, producers++).take(List.of());
            }
        }
        for (int movers = random.nextInt(1, 3); movers > 0; movers--) {
            new SimMover(this, producers++).take();
        }
        operator.act();
        time.runUntil(FAULT_MILLIS + 1000);
        for (var rest = unfinished(); rest.isPresent(); rest = unfinished()) {
            Invariant.check(time.nowMillis() < END_MILLIS, "%s", rest.get());
            time.runUntil(time.nowMillis() * 2);
        }
        coordinator.crash();
        return new Result(counts, time.traceHash());
    }

    private Optional<String> unfinished() {
        return queues.stream()
                .flatMap(queue -> history.unfinished(queue, kicksAlone).stream())
                .findFirst();
    }

    boolean isCalm() {
        return time.nowMillis() >= FAULT_MILLIS;
    }

    boolean fails(int percent) {
        return !isCalm() && random.nextInt(100) < percent;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    UUID newId() {
        return new UUID(1, ++ids);
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    boolean canRead(Receipt receipt) {
        return topics.partition(receipt.partition())
                .has(history.job(receipt.lease(), receipt.offset().value()).entry());
    }

    void stepped(QueueEvent event, QueueResult result) {
        count("steps");
        time.note(result.parts().size());
        if (prints) {
            System.out.printf("%d %s%n    %s%n", time.nowMillis(), event, result);
        }
        if (result.parts().size() > 2 && fails(4)) {
            count("crashes within a change");
            time.after(0, this::crash);
        }
    }

    void committed(List<QueueRecord> part) {
        log.addAll(part);
        history.committed(part);
    }

    /// Delivers a message: late, twice or never while faults are on.
    void send(Runnable delivery) {
        if (!fails(lossPercent)) {
            time.after(random.nextInt(fails(lossPercent) ? 400 : 6), delivery);
        }
        if (fails(lossPercent)) {
            time.after(random.nextInt(800), delivery);
        }
    }

    /// Sends a request once, and ignores its reply.
    void tell(QueueRequest request) {
        send(() -> coordinator.ask(request, this::countRefusal));
    }

    /// Returns the state that the current coordinator has written.
    StoredState.Queue written(String queue) {
        return coordinator.written(queue);
    }

    /// Applies an action without delay, so that it meets the state for which it was chosen.
    void control(String queue, QueueRequest.Action action) {
        coordinator.ask(new QueueRequest.Control(queue, newId(), action), this::countRefusal);
    }

    /// Repeats a request until a loaded coordinator has answered it.
    void call(QueueRequest request, long waitMillis, Consumer<QueueReply> caller) {
        new Call(request, waitMillis, caller).attempt();
    }

    private void countRefusal(QueueReply reply) {
        if (reply instanceof QueueReply.Refused refused) {
            count(refused.error().name());
        }
    }

    private final class Call {
        private final QueueRequest request;
        private final long waitMillis;
        private final Consumer<QueueReply> caller;
        private boolean answered;

        Call(QueueRequest request, long waitMillis, Consumer<QueueReply> caller) {
            this.request = request;
            this.waitMillis = waitMillis;
            this.caller = caller;
        }

        void attempt() {
            if (!answered) {
                send(this::arrive);
                time.after(fails(40) ? 100 : waitMillis + 100, this::attempt);
            }
        }

        /// The coordinator's broker numbers each call, and withdraws a take whose client has gone.
        private void arrive() {
            var asked = coordinator;
            if (request instanceof QueueRequest.Take take) {
                long call = ++ids;
                boolean cancelled = fails(5);
                asked.ask(
                        new QueueRequest.Take(
                                take.queue(), take.request(), call, take.holder(), take.settlements(), take.wish()),
                        cancelled ? reply -> failToRead(take.queue(), call, reply) : this::answer);
                if (cancelled) {
                    count("takes withdrawn");
                    time.after(
                            random.nextInt(200),
                            () -> asked.ask(new QueueRequest.Withdraw(take.queue(), take.request(), call), _ -> {}));
                }
            } else if (request instanceof QueueRequest.Create create) {
                asked.ask(
                        new QueueRequest.Create(
                                create.queue(),
                                create.request(),
                                random.nextLong(),
                                create.user(),
                                create.settings(),
                                create.offsets()),
                        this::answer);
            } else {
                asked.ask(request, this::answer);
            }
        }

        /// A call whose client has gone may report this before or after another call has delivered the records.
        private void failToRead(String queue, long call, QueueReply reply) {
            if (reply instanceof QueueReply.Taken taken && !taken.ranges().isEmpty() && fails(50)) {
                count("reads of withdrawn takes failed");
                // Its broker may not have noticed that the client has gone.
                var failed = new LeaseVerdict.Call(call, random.nextBoolean());
                var unread = taken.ranges().getLast().settle(new LeaseVerdict.Unreadable(Optional.of(failed)));
                time.after(random.nextInt(200), () -> tell(new QueueRequest.Settle(queue, List.of(unread))));
            }
        }

        private void answer(QueueReply reply) {
            countRefusal(reply);
            boolean loading =
                    reply instanceof QueueReply.Refused refused && refused.error() == QueueError.COORDINATOR_LOADING;
            send(() -> {
                if (!answered && !loading) {
                    answered = true;
                    caller.accept(reply);
                }
            });
        }
    }

    void announceTopics() {
        var now = topics.now();
        time.after(random.nextInt(100), () -> coordinator.topicsChanged(now));
    }

    /// Replaces the coordinator by one with another compaction of the log, and at first with old metadata.
    void crash() {
        coordinator.crash();
        compact(random.nextInt(log.size() + 1), any(List.of(50, 100)));
        coordinator = new SimCoordinator(this);
        coordinator.topicsChanged(fails(30) ? any(topics.history) : topics.now());
        announceTopics();
    }

    /// Removes some replaced records after `from`, and the tombstones that have no value before them.
    private void compact(int from, int percent) {
        var later = new HashSet<QueueRecord>();
        var kept = new ArrayDeque<QueueRecord>();
        for (int i = log.size() - 1; i >= 0; i--) {
            if (later.add(Changes.tombstone(log.get(i))) || i < from || random.nextInt(100) >= percent) {
                kept.addFirst(log.get(i));
            }
        }
        log.clear();
        var earlier = new HashSet<QueueRecord>();
        for (var record : kept) {
            var key = Changes.tombstone(record);
            if (!earlier.add(key) || !key.equals(record)) {
                log.add(record);
            }
        }
    }
}
