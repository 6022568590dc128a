package io.weirlog.client;

import static io.weirlog.client.Listeners.IGNORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.record.ArraySource;
import io.weirlog.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordAccumulatorTest {
    private static final int DIVISIONS = 200_000;

    private RecordAccumulator accumulator = stickingFor(Duration.ofDays(1));

    private static RecordAccumulator stickingFor(Duration time) {
        return new RecordAccumulator(ProducerOptions.builder().stickyTime(time).build());
    }

    private static ProducerBatch batch() {
        var encoding = new ProducerBatch.Encoding(Compression.NONE, true, ArraySource.HEAP);
        return new ProducerBatch(new PartitionRef("t", 0), ByteString.EMPTY, 0, encoding, 100, 1);
    }

    /// Whoever flushes would miss its records, and a transaction would be committed without them.
    @Test
    void aBatchThatIsDividedIsToBeWaitedForAllTheTime() {
        var batches = IntStream.range(0, 16).mapToObj(i -> batch()).toList();
        accumulator.replaced(batches.get(15), List.of(batches.get(0)));
        var divided = CompletableFuture.runAsync(() -> {
            for (var i = 0; i < DIVISIONS; i++) {
                accumulator.replaced(batches.get(i % 16), List.of(batches.get((i + 1) % 16)));
            }
        });
        while (!divided.isDone()) {
            assertFalse(accumulator.incomplete().isEmpty());
        }
        divided.join();
    }

    @Test
    void recordsWithoutKeysStayForTheBytesOfABatchAlthoughEachLeavesAlone() {
        var topic = StickyPartitionTest.topic(4, 0, 1, 2, 3);
        var partitions =
                IntStream.range(0, 4 * 127).mapToObj(i -> sendAlone(topic)).toList();

        for (var i = 0; i < partitions.size(); i++) {
            assertEquals((partitions.get(0) + i / 127) % 4, partitions.get(i), "record " + i);
        }
    }

    @Test
    void recordsWithoutKeysMoveOnInTimeAlthoughNoneIsAcknowledged() {
        accumulator = stickingFor(Duration.ZERO);
        var topic = StickyPartitionTest.topic(4, 0, 1, 2, 3);
        assertEquals(
                4, IntStream.range(0, 4).map(i -> sendAlone(topic)).distinct().count());
    }

    @Test
    void recordsWithoutKeysLeaveAPartitionThatHasLostItsLeader() {
        var before = StickyPartitionTest.topic(2, 0, 1);
        var other = 1 - sendAlone(before);
        var refreshed = StickyPartitionTest.topic(2, other).since(before);

        for (var i = 0; i < 2 * 127; i++) {
            assertEquals(other, sendAlone(refreshed));
        }

        var elected = refreshed.withLeader(1 - other, new LeaderDescription(new BrokerId(2), new LeaderEpoch(1), ""));
        assertEquals(1 - other, sendAlone(elected));
    }

    @Test
    void recordsWithoutKeysJoinABatchThatWaitsForALeaderOnlyIfNoPartitionHasOne() {
        add(StickyPartitionTest.topic(2));
        add(StickyPartitionTest.topic(2));
        assertEquals(1, accumulator.incomplete().size());
        var waiting = accumulator.incomplete().iterator().next();

        add(StickyPartitionTest.topic(2, 1 - waiting.partition().partition()));

        assertEquals(2, waiting.recordCount());
    }

    /// Adds a record that counts as 1 KiB.
    private void add(TopicMetadata topic) {
        accumulator.add(topic, OptionalInt.empty(), ProducerRecord.of("t", "v"), 1024, IGNORED);
    }

    /// Adds a record, takes its batch as the sender does, and returns its partition.
    private int sendAlone(TopicMetadata topic) {
        add(topic);
        return accumulator.lanes().stream()
                .flatMap(lane -> lane.takeSendable().stream())
                .findFirst()
                .orElseThrow()
                .partition()
                .partition();
    }
}
