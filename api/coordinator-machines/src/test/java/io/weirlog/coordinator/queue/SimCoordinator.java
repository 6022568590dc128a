package io.weirlog.coordinator.queue;

import io.weirlog.common.Invariant;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// One life of a coordinator: a real machine, its uncommitted records, and the replies that wait for them.
final class SimCoordinator {
    private static final int TICKS_AT_ONCE_MAX = 100;

    private final QueueSim sim;
    private final QueueMachine machine;
    private final StoredState stored = new StoredState();
    private final List<QueueOracle> oracles = new ArrayList<>();
    private final Map<RequestNumber, Consumer<QueueReply>> callers = new HashMap<>();
    private final Deque<QueueResult> uncommitted = new ArrayDeque<>();
    private final long monotonicSkewMillis;
    private final long wallSkewMillis;
    private long numbers;
    private long tickMillis = Long.MAX_VALUE;
    private boolean ended;

    SimCoordinator(QueueSim sim) {
        this.sim = sim;
        monotonicSkewMillis = sim.random.nextLong(-100_000, 100_000);
        wallSkewMillis = 1_000_000 + sim.random.nextLong(200);
        long bytes = sim.isMemoryTight ? sim.random.nextLong(25_000, 30_000) * sim.queues.size() : 1 << 30;
        machine = new QueueMachine(() -> bytes + growthBytes(), sim.switches);
        for (var record : sim.log) {
            stored.apply(record);
            machine.replay(sim.switches.replayed(record));
        }
        machine.step(new QueueEvent.Loaded(now()));
    }

    /// Added partitions wait for memory while faults are on. They get it afterwards, because all jobs must finish.
    private long growthBytes() {
        int added = sim.isCalm() && sim.isMemoryTight ? sim.topics.existing().size() - SimOperator.TOPICS.size() : 0;
        return 2L * QueueMemory.PARTITION_BYTES * added * sim.queues.size();
    }

    private Moment now() {
        return new Moment(sim.time.nowMillis() + monotonicSkewMillis, sim.time.nowMillis() + wallSkewMillis);
    }

    StoredState.Queue written(String queue) {
        return stored.queue(queue);
    }

    void topicsChanged(Topics topics) {
        if (!ended) {
            handle(new QueueEvent.TopicsChanged(now(), topics));
        }
    }

    void ask(QueueRequest request, Consumer<QueueReply> caller) {
        if (!ended) {
            var number = new RequestNumber(numbers++);
            callers.put(number, caller);
            handle(new QueueEvent.Requested(now(), number, request));
        }
    }

    /// Ticks come first, so the oracles know which leases have expired.
    private void handle(QueueEvent event) {
        tick();
        step(event);
        tick();
    }

    private boolean isTickDue() {
        return machine.nextTickMillis().orElse(Long.MAX_VALUE) <= now().monotonicMillis();
    }

    private void tick() {
        for (int ticks = 0; isTickDue(); ticks++) {
            Invariant.check(ticks < TICKS_AT_ONCE_MAX, "the machine asks for ticks without end");
            step(new QueueEvent.Tick(now()));
        }
        long next = machine.nextTickMillis().orElse(Long.MAX_VALUE);
        if (next < tickMillis) {
            tickMillis = next;
            sim.time.after(next - now().monotonicMillis(), () -> {
                if (!ended && tickMillis == next) {
                    tickMillis = Long.MAX_VALUE;
                    tick();
                }
            });
        }
    }

    private void step(QueueEvent event) {
        var result = machine.step(sim.switches.received(event));
        sim.stepped(event, result);
        if (oracles.isEmpty() && machine.metadataIndexNeeded().isEmpty()) {
            sim.queues.forEach(name -> oracles.add(new QueueOracle(sim, name, stored.queue(name), event.now())));
        }
        boolean truncates = false;
        if (event instanceof QueueEvent.Requested(var _, var _, QueueRequest.Offered(var demand, var offer))) {
            truncates = offer instanceof Offer.Truncated;
            noteStart(demand, offer);
        }
        for (var part : result.parts()) {
            part.forEach(stored::apply);
            for (var oracle : oracles) {
                oracle.partWritten(truncates);
            }
        }
        oracles.forEach(oracle -> oracle.stepped(event, result, !isTickDue()));
        result.demands().forEach(demand -> sim.send(() -> offer(demand, true)));
        if (uncommitted.isEmpty()) {
            sim.time.after(sim.fails(5) ? 100 : sim.random.nextInt(8), this::commit);
        }
        uncommitted.addLast(result);
    }

    private void noteStart(Demand demand, Offer offer) {
        var queue = stored.queue(demand.queue());
        var cursor = queue.cursors.get(demand.partition());
        if (cursor != null && cursor.unresolved().isPresent() && !(offer instanceof Offer.Failed)) {
            var start = offer instanceof Offer.Records records ? records.from() : ((Offer.Truncated) offer).end();
            sim.history.resolved(queue.meta.orElseThrow().incarnation(), cursor.generation(), start.value());
        }
    }

    private void offer(Demand demand, boolean mayWait) {
        if (ended) {
            return;
        }
        var partition = sim.topics.partition(demand.partition());
        var offer = sim.fails(3) || !sim.topics.exists(partition.id)
                ? new Offer.Failed("no leader", false)
                : partition.answer(demand, Math.min(demand.recordsMax(), sim.random.nextInt(1, 30)));
        if (mayWait && SimPartition.waits(demand, offer)) {
            partition.watch(() -> offer(demand, false));
        } else {
            sim.count(offer instanceof Offer.Truncated ? "truncations found" : "offers");
            sim.send(() -> ask(new QueueRequest.Offered(demand, offer), _ -> {}));
        }
    }

    private void commit() {
        var results = List.copyOf(uncommitted);
        uncommitted.clear();
        results.forEach(result -> result.parts().forEach(sim::committed));
        for (var result : results) {
            for (var reply : result.replies()) {
                var caller = Objects.requireNonNull(callers.remove(reply.number()), "a request is answered twice");
                caller.accept(reply.reply());
            }
        }
    }

    /// Ends this life. Any number of its uncommitted parts reach the next coordinator.
    void crash() {
        if (ended) {
            return;
        }
        ended = true;
        Invariant.check(
                oracles.isEmpty() || stored.records().equals(new HashSet<>(machine.records())),
                "Q10: the state differs from the log");
        var parts =
                uncommitted.stream().flatMap(result -> result.parts().stream()).toList();
        int kept = sim.random.nextInt(parts.size() + 1);
        parts.subList(0, kept).forEach(sim::committed);
        sim.count(kept < parts.size() ? "tails lost" : "tails kept");
        uncommitted.clear();
    }
}
