package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.memory.HeapAccount;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.Codec;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.SomeBrokers;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.partition.Recompression.Target;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.wire.ReceivedPayload;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RecompressionTest {
    private static final int MEMORY_BYTES = 100_000;
    private static final TopicPartition OTHER = new TopicPartition(LedPartition.ID.topicId(), 1);

    private final RequestMemory memory = new RequestMemory(MEMORY_BYTES, MEMORY_BYTES);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<CheckedBatch> passed = new ArrayList<>();
    private long nowNanos;
    private int openPayloads;
    private final Recompression recompression =
            new Recompression(HeapAccount.unlimited(), memory, tasks::add, () -> nowNanos);

    @AfterEach
    void allMemoryIsGivenBack() {
        passed.forEach(batch -> {
            batch.append().batch().close();
            batch.memory().release();
        });
        assertEquals(0, memory.bytesInUse());
        assertEquals(0, openPayloads);
    }

    private CheckedBatch batch(TopicPartition id, Compression compression, int valueBytes) {
        var bytes = TestNode.batch(compression, "x".repeat(valueBytes));
        memory.take(Optional.empty(), bytes.remaining());
        openPayloads++;
        var append = SomeBrokers.append(
                id,
                ReceivedPayload.of(bytes, () -> openPayloads--),
                Optional.empty(),
                nowNanos + TimeUnit.SECONDS.toNanos(30),
                Optional.empty());
        return new CheckedBatch(
                append, "orders", 1, new MemoryShare(memory, Optional.empty(), bytes.remaining(), 1), Optional.empty());
    }

    private static Optional<Target> to(Compression compression, int batchBytesMax) {
        return Optional.of(new Target(new Codec(compression, OptionalInt.empty()), batchBytesMax));
    }

    /// Runs the waiting work, and returns the compressions of all batches that have passed.
    private List<Compression> work() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return passed.stream()
                .map(batch -> RecordBatch.of(batch.append().batch().buffer()))
                .map(header -> header.compression().orElseThrow())
                .toList();
    }

    @Test
    void aBatchWaitsOnlyForThoseOfItsPartition() {
        recompression.pass(batch(LedPartition.ID, Compression.NONE, 1000), to(Compression.ZSTD, 1000), passed::add);
        recompression.pass(batch(LedPartition.ID, Compression.LZ4, 1000), Optional.empty(), passed::add);
        recompression.pass(batch(OTHER, Compression.GZIP, 1000), Optional.empty(), passed::add);
        assertEquals(1, passed.size());
        assertEquals(1, tasks.size(), "a partition uses one thread at a time");
        assertEquals(List.of(Compression.GZIP, Compression.ZSTD, Compression.LZ4), work());

        var direct = batch(LedPartition.ID, Compression.NONE, 1000);
        recompression.pass(direct, Optional.empty(), passed::add);
        assertSame(direct, passed.getLast());
    }

    @Test
    void aBatchGrowsOnlyWithinTheLimitsOfItsTopicAndOfTheMemory() {
        recompression.pass(batch(OTHER, Compression.LZ4, 60_000), to(Compression.NONE, 50_000), passed::add);
        recompression.pass(batch(OTHER, Compression.LZ4, 60_000), to(Compression.NONE, 70_000), passed::add);
        recompression.pass(batch(OTHER, Compression.LZ4, 60_000), to(Compression.NONE, 70_000), passed::add);
        assertEquals(List.of(Compression.LZ4, Compression.NONE, Compression.LZ4), work());
        assertTrue(memory.bytesInUse() > 60_000);
    }

    @Test
    @Timeout(3)
    void aCallerThatConvertsForLackOfThreadsDoesNotWaitForHeap() {
        var account = new HeapAccount(4 << 20, 1_000, Runnable::run);
        Executor none = _ -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
        try (var _ = account.work().take(4 << 20, Duration.ZERO).orElseThrow()) {
            new Recompression(account, memory, none, () -> nowNanos)
                    .pass(batch(OTHER, Compression.NONE, 90_000), to(Compression.ZSTD, 1000), passed::add);
        }
        assertEquals(List.of(Compression.NONE), work());
    }

    @Test
    void aBatchThatHasWaitedTooLongStaysAsItIs() {
        recompression.pass(batch(OTHER, Compression.NONE, 1000), to(Compression.ZSTD, 1000), passed::add);
        nowNanos += Recompression.WAIT_NANOS_MAX;
        recompression.pass(batch(OTHER, Compression.NONE, 1000), to(Compression.ZSTD, 1000), passed::add);
        assertEquals(List.of(Compression.NONE, Compression.ZSTD), work());
    }

    @Test
    void theBatchesOfABusyPartitionDoNotWaitBehindLaterOnes() {
        for (int i = 0; i < 3; i++) {
            recompression.pass(batch(OTHER, Compression.NONE, 1000), to(Compression.ZSTD, 1000), passed::add);
        }
        nowNanos += Recompression.WAIT_NANOS_MAX;
        recompression.pass(batch(LedPartition.ID, Compression.NONE, 1000), to(Compression.GZIP, 1000), passed::add);
        assertEquals(List.of(Compression.NONE, Compression.NONE, Compression.NONE, Compression.GZIP), work());
    }

    @Test
    void aBatchWithAShortTimeoutGoesFirst() {
        recompression.pass(batch(OTHER, Compression.NONE, 1000), to(Compression.ZSTD, 1000), passed::add);
        var batch = batch(LedPartition.ID, Compression.NONE, 1000);
        var urgent = batch.append().withDeadlineNanos(nowNanos + TimeUnit.SECONDS.toNanos(1));
        recompression.pass(
                new CheckedBatch(urgent, batch.topic(), 1, batch.memory(), batch.schemas()),
                to(Compression.GZIP, 1000),
                passed::add);
        assertEquals(List.of(Compression.GZIP, Compression.ZSTD), work());
    }

    @Test
    void onlyAnotherCompressionOfAMarkedTopicIsConverted() {
        assertEquals(Optional.of(Compression.ZSTD), target("zstd", true));
        assertEquals(Optional.of(Compression.NONE), target("uncompressed", true));
        assertEquals(Optional.empty(), target("zstd", false));
        assertEquals(Optional.empty(), target("lz4", true));
        assertEquals(Optional.empty(), target("producer", true));
    }

    private static Optional<Compression> target(String type, boolean marked) {
        var self = List.of(LedPartition.SELF);
        var partition = new PartitionImage(0, self, self, Optional.empty(), new LeaderEpoch(1), 1);
        var configs = marked
                ? Map.of("compression.type", type, TopicConfigs.LEADERS_COMPRESS, "true")
                : Map.of("compression.type", type);
        var topic = new TopicImage("orders", OTHER.topicId(), List.of(partition), configs);
        var settings = new TopicSettings(Duration.ofDays(1)).of(topic);
        assertEquals(type.equals("producer"), settings.compression().isEmpty(), "plain records need no mark");
        return Target.of(RecordBatch.of(TestNode.batch(Compression.LZ4, "x")), settings)
                .map(target -> target.codec().compression());
    }
}
