package io.weirlog.client;

import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Cycles through partitions with one counter for each topic. With a shared counter, a topic that gets every second
/// record could miss half of its partitions. Thread-safe.
final class RoundRobin implements Partitioner {
    private final ConcurrentMap<String, AtomicInteger> turns = new ConcurrentHashMap<>();

    @Override
    public OptionalInt partition(ProducerRecord record, int partitions) {
        var turn = turns.get(record.topic());
        if (turn == null) {
            // Start at random, or many short-lived producers would all write to partition 0.
            turn = turns.computeIfAbsent(
                    record.topic(),
                    topic -> new AtomicInteger(ThreadLocalRandom.current().nextInt()));
        }
        return OptionalInt.of(Math.floorMod(turn.getAndIncrement(), partitions));
    }
}
