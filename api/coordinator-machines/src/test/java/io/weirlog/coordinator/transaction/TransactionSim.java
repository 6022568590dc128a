package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Coordinators, partitions and clients of transactions under one seed: answers get lost, coordinators change, clients
/// stop and are replaced while they still write. What is promised is checked in the end, from the logs alone.
final class TransactionSim {
    static final int TIMEOUT_MILLIS = 400;
    private static final int PARTITIONS = 5;
    private static final int HORIZON_MILLIS = 10_000;
    /// After the last fault everything has to end: a timeout, and the markers.
    private static final int REST_MILLIS = 5_000;

    private final Random random;
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private long nowMillis;
    private long events;
    private final Map<TopicPartition, SimPartition> partitions = new TreeMap<>();
    private final List<SimAttempt> attempts = new ArrayList<>();
    private final Map<String, Integer> coverage = new TreeMap<>();
    private final SimCoordinators coordinators;
    private final List<SimWriter> writers = new ArrayList<>();
    private int instances;
    private boolean calm;

    /// Something that happens. Of two at the same time, the one that was planned first.
    private record Event(long atMillis, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atMillis == other.atMillis
                    ? Long.compare(number, other.number)
                    : Long.compare(atMillis, other.atMillis);
        }
    }

    TransactionSim(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        for (int number = 0; number < PARTITIONS; number++) {
            var id = new TopicPartition(SimLog.TOPIC, number);
            partitions.put(id, new SimPartition(id));
        }
        coordinators = new SimCoordinators(this);
    }

    /// How often what happened.
    Map<String, Integer> run() {
        for (int id = 0; id < 3; id++) {
            var name = new TransactionalId("producer-" + id);
            var epochRises = random.nextInt(3) > 0;
            startProducer(name, epochRises);
            everySometimes(5_000, () -> startProducer(name, epochRises));
        }
        for (int number = 0; number < 2; number++) {
            var writer = new SimWriter(this, number);
            writers.add(writer);
            writer.next();
        }
        everySometimes(1_500, () -> {
            count("coordinators changed");
            coordinators.failOver();
        });
        runUntil(HORIZON_MILLIS);
        calm = true;
        runUntil(HORIZON_MILLIS + REST_MILLIS);
        check();
        return coverage;
    }

    private void runUntil(long endMillis) {
        while (!queue.isEmpty() && queue.peek().atMillis() <= endMillis) {
            var next = queue.remove();
            nowMillis = next.atMillis();
            next.action().run();
        }
        nowMillis = endMillis;
    }

    private void startProducer(TransactionalId id, boolean epochRises) {
        new SimProducer(this, id, epochRises, instances++).init();
    }

    private void everySometimes(int millis, Runnable action) {
        after(random.nextInt(1, 2 * millis), () -> {
            if (!calm) {
                action.run();
                everySometimes(millis, action);
            }
        });
    }

    Random random() {
        return random;
    }

    long nowMillis() {
        return nowMillis;
    }

    void after(long millis, Runnable action) {
        queue.add(new Event(nowMillis + millis, events++, action));
    }

    /// After some time up to this.
    void later(int millisMax, Runnable action) {
        after(random.nextInt(1, millisMax + 1), action);
    }

    boolean isCalm() {
        return calm;
    }

    /// Whether a message or its answer gets lost.
    boolean isLost() {
        return !calm && random.nextInt(12) == 0;
    }

    void count(String what) {
        coverage.merge(what, 1, Integer::sum);
    }

    SimPartition partition(TopicPartition id) {
        return Objects.requireNonNull(partitions.get(id));
    }

    SimPartition anyPartition() {
        return partition(new TopicPartition(SimLog.TOPIC, random.nextInt(PARTITIONS)));
    }

    SimAttempt attempt(String name) {
        var attempt = new SimAttempt(attempts.size(), name);
        attempts.add(attempt);
        return attempt;
    }

    /// Over a network that loses requests and answers: the callback may hear nothing of a request that was carried out.
    void ask(TransactionRequest request, Consumer<Optional<TransactionReply>> answer) {
        if (isLost()) {
            after(50, () -> answer.accept(Optional.empty()));
            return;
        }
        later(
                3,
                () -> coordinators.ask(request, reply -> {
                    var lost = isLost();
                    later(lost ? 50 : 3, () -> answer.accept(lost ? Optional.empty() : reply));
                }));
    }

    /// As a partition's leader asks, again and again until it knows.
    void confirm(
            TransactionalId id,
            Producer producer,
            TopicPartition partition,
            boolean joins,
            Consumer<Optional<Integer>> answer) {
        var set = new TreeSet<>(List.of(partition));
        ask(new TransactionRequest.Confirm(id, producer, set, joins, 100), reply -> {
            if (reply.isPresent() && reply.get() instanceof TransactionReply.Open(var number)) {
                answer.accept(Optional.of(number));
            } else if (reply.isEmpty() || isPassing(reply.get())) {
                after(10, () -> confirm(id, producer, partition, joins, answer));
            } else {
                answer.accept(Optional.empty());
            }
        });
    }

    static boolean isPassing(TransactionReply reply) {
        return reply instanceof TransactionReply.Refused refused
                && switch (refused.reason()) {
                    case ENDING, NO_PRODUCER_ID, BUSY, COORDINATOR_LOADING, UNKNOWN_PARTITION -> true;
                    case UNKNOWN_ID,
                            FENCED,
                            NOT_OPEN,
                            ABORTED,
                            ENDED_OTHERWISE,
                            OTHER_REQUEST,
                            INVALID_ID,
                            INVALID_TIMEOUT,
                            INVALID_REQUEST,
                            IN_PROGRESS,
                            SHARE_FULL,
                            LIMIT_REACHED -> false;
                };
    }

    // What is promised.

    private void check() {
        Map<SimAttempt, Optional<Outcome>> outcomes = new HashMap<>();
        for (var partition : partitions.values()) {
            for (var entry : partition.entries()) {
                if (entry.outcome.isEmpty()) {
                    throw new SimViolation("P4: " + entry.attempt + " hangs in " + partition.id);
                }
                var other = outcomes.putIfAbsent(entry.attempt, entry.outcome);
                if (other != null && !other.equals(entry.outcome)) {
                    throw new SimViolation("P5: " + entry.attempt + " is torn in " + partition.id);
                }
            }
        }
        for (var attempt : attempts) {
            var seen = outcomes.get(attempt);
            if (attempt.told.isPresent() && seen != null && !seen.equals(attempt.told)) {
                throw new SimViolation("P5: " + attempt + " was told " + attempt.told + ", and readers see " + seen);
            }
            count(attempt.told.map(told -> "told " + told).orElse("told nothing"));
        }
        writers.forEach(writer -> writer.check(outcomes));
    }
}
