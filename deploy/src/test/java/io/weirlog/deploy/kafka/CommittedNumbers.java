package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import java.util.List;
import java.util.function.Supplier;

/// The committed records of a topic to which a program writes the numbers 0, 1, 2 …
final class CommittedNumbers implements AutoCloseable {
    private final String topic;
    private final Effects effects;
    private final CommittedReader reader;

    /// @param inputPartitions number N lay in partition N mod this of the program's input
    CommittedNumbers(String bootstrap, String topic, int partitions, int inputPartitions) {
        this(bootstrap, topic, partitions, Effects.inAnyPartition(partitions, inputPartitions));
    }

    CommittedNumbers(String bootstrap, String topic, int partitions, Effects effects) {
        this.topic = topic;
        this.effects = effects;
        this.reader = new CommittedReader(
                bootstrap,
                topic,
                partitions,
                record -> effects.add(record.partition(), record.offset(), Long.parseLong(record.value())));
    }

    /// Reads until all numbers below `count` are there, and fails at once if the program ends.
    void await(long count, Run program) {
        await(count, () -> assertTrue(program.isAlive(), program::output), program::output);
    }

    void await(long count, Runnable assertAlive, Supplier<String> output) {
        reader.readUntil(() -> missing(count) + output.get(), () -> {
            assertAlive.run();
            return effects.complete() >= count;
        });
    }

    /// Validates that the records are the numbers below `count`, each once and in the order of its input partition.
    ///
    /// @param output that of the program, for a failure
    void assertEachOnce(long count, Supplier<String> output) {
        readAll(count, output);
        assertEquals(List.of(), effects.anomalies(count), () -> topic + "\n" + output.get());
    }

    /// Validates that the records are the numbers below `count`, in any order and with any repetitions.
    void assertEachAtLeastOnce(long count, Supplier<String> output) {
        readAll(count, output);
        assertEquals(count, effects.distinct(), () -> topic + " has numbers that were never written: " + effects);
    }

    private void readAll(long count, Supplier<String> output) {
        reader.readUntil(() -> missing(count) + output.get(), () -> effects.complete() >= count);
        reader.readToEnds();
    }

    private String missing(long count) {
        return topic + " has only " + effects + " of " + count + " numbers, up to " + reader + "\n";
    }

    @Override
    public void close() {
        reader.close();
    }
}
