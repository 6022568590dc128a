package io.weirlog.client;

import static io.weirlog.client.Listeners.IGNORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.PartitionLane.NewBatch;
import io.weirlog.common.TopicId;
import io.weirlog.record.ArraySource;
import io.weirlog.record.RecordBatchBuilder;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// What a producer keeps in memory, measured by what is left of the heap.
@Isolated("measures the heap")
class ProducerMemoryTest {
    private static final int BUFFER_BYTES = 32 * 1024 * 1024;
    /// The memory that records lie in is never filled completely.
    private static final int BYTES_MAX = BUFFER_BYTES / 2 * 3;
    private static final int BATCH_BYTES = 70_000;
    private static final int PARTITIONS = 1_000;

    private final TopicMetadata topic = new TopicMetadata("t", new TopicId(new UUID(1, 1)), PARTITIONS, Map.of());
    private final RecordAccumulator accumulator = new RecordAccumulator(ProducerOptions.builder()
            .batchBytes(BATCH_BYTES)
            .bufferBytes(BUFFER_BYTES)
            .build());
    private final long usedBytesBefore = usedBytes();

    /// Each size needs other arrays than those that are free by then.
    @Test
    void recordsOfAnySizeStayWithinTheBuffer() {
        for (var valueBytes : new int[] {1_000, 30_000, 10, 100_000, 300}) {
            for (var i = 0; add(i % 20, valueBytes); i++) {}
            assertWithinBounds(valueBytes + " bytes in each record");
            finishAll();
        }
    }

    @Test
    void largeRecordsForAnyPartitionStayWithinTheBuffer() {
        var record = ProducerRecord.of("t", new byte[BATCH_BYTES / 2]);
        var bytes = RecordBatchBuilder.recordBytesMax(0, BATCH_BYTES / 2, 0);
        while (accumulator.memory().tryReserve(bytes)) {
            accumulator.add(topic, OptionalInt.empty(), record, bytes, IGNORED);
        }
        assertWithinBounds("records of half a batch");
    }

    /// A batch begins with the room that the last one of its partition has needed.
    @Test
    void batchesThatHaveJustBegunStayWithinTheBuffer() {
        for (var partition = 0; partition < PARTITIONS; partition++) {
            for (var bytes = 0; bytes < BATCH_BYTES - 2_000; bytes += 1_000) {
                assertTrue(add(partition, 900));
            }
            if (partition % 100 == 99) {
                finishAll();
            }
        }
        for (var partition = 0; partition < PARTITIONS; partition++) {
            assertTrue(add(partition, 900));
        }
        assertWithinBounds("one record for each partition");
    }

    /// With many partitions no batch waits for its window, so a full buffer sends batches of any size.
    @Test
    void aFullBufferReusesItsArraysWithManyPartitions() {
        var random = new Random(1);
        var record = ProducerRecord.of("t", new byte[1024]);
        var bytes = RecordBatchBuilder.recordBytesMax(0, 1024, 0);
        var inFlight = new ArrayList<ProducerBatch>();
        var arrays = Collections.newSetFromMap(new IdentityHashMap<byte[], Boolean>());
        for (var burst = 0; burst < 30; burst++) {
            while (accumulator.memory().tryReserve(bytes)) {
                accumulator.add(topic, OptionalInt.empty(), record, bytes, IGNORED);
            }
            inFlight.addAll(sendAll());
            inFlight.forEach(batch -> arrays.add(batch.encoded().array()));
            var acknowledged = inFlight.subList(0, random.nextInt(inFlight.size()));
            acknowledged.forEach(accumulator::completed);
            acknowledged.clear();
        }
        var allocatedBytes = arrays.stream().mapToLong(array -> array.length).sum();
        assertTrue(allocatedBytes <= BUFFER_BYTES / 4 * 5, () -> allocatedBytes + " bytes of arrays");
    }

    /// The caller who would encode it gets an error instead.
    @Test
    void aFullBatchStaysOpenIfThereIsNoMemoryForTheNextOne() {
        var began = new ArrayList<ProducerBatch>();
        var options = ProducerOptions.defaults();
        var lane = new PartitionLane(topic.ref(0), options, ArraySource.HEAP, () -> BATCH_BYTES, batch -> {
            if (!began.isEmpty()) {
                throw new OutOfMemoryError("as far as this test goes");
            }
            began.add(batch);
        });
        var record = ProducerRecord.of("t", new byte[BATCH_BYTES / 2]);
        lane.offer(topic, record, BATCH_BYTES / 2, IGNORED, BATCH_BYTES, NewBatch.LIKE_LAST);
        assertThrows(
                OutOfMemoryError.class,
                () -> lane.offer(topic, record, BATCH_BYTES / 2, IGNORED, BATCH_BYTES, NewBatch.LIKE_LAST));
        assertEquals(began, lane.takeSendable().stream().toList());
    }

    @Test
    void nothingIsKeptAtTheEnd() {
        while (add(0, 1_000)) {}
        finishAll();
        accumulator.end();
        var bytes = usedBytes() - usedBytesBefore;
        assertTrue(bytes < BUFFER_BYTES / 8, () -> bytes + " bytes are in use after the end");
    }

    /// A program may keep what it needs no more.
    @Test
    void aFutureDoesNotKeepItsProducer() {
        try (var broker = InMemoryBroker.start();
                var client = WeirlogClient.connect(broker.address())) {
            broker.createTopic("t", 1);
            var sent = new ArrayList<CompletableFuture<Acknowledgement>>();
            var options = sendAndClose(client, sent);
            Await.until("the producer is gone", () -> {
                System.gc();
                return options.get() == null;
            });
            assertEquals(0, sent.get(0).join().partition());
        }
    }

    /// Returns what all parts of the producer refer to.
    private static WeakReference<ProducerOptions> sendAndClose(
            WeirlogClient client, List<CompletableFuture<Acknowledgement>> sent) {
        var options = ProducerOptions.defaults();
        try (var producer = client.producer(options)) {
            sent.add(producer.send("t", "a"));
        }
        return new WeakReference<>(options);
    }

    /// False if the buffer is full.
    private boolean add(int partition, int valueBytes) {
        var bytes = RecordBatchBuilder.recordBytesMax(0, valueBytes, 0);
        if (!accumulator.memory().tryReserve(bytes)) {
            return false;
        }
        var record = ProducerRecord.of("t", new byte[valueBytes]);
        accumulator.add(topic, OptionalInt.of(partition), record, bytes, IGNORED);
        return true;
    }

    private void finishAll() {
        sendAll().forEach(accumulator::completed);
    }

    private List<ProducerBatch> sendAll() {
        var sent = new ArrayList<ProducerBatch>();
        for (var lane : accumulator.lanes()) {
            for (var batch = lane.takeSendable(); batch.isPresent(); batch = lane.takeSendable()) {
                if (!batch.get().isEncoded()) {
                    batch.get().encode();
                }
                sent.add(batch.get());
            }
        }
        return sent;
    }

    private void assertWithinBounds(String what) {
        var bytes = usedBytes() - usedBytesBefore;
        assertTrue(bytes <= BYTES_MAX, () -> bytes + " bytes are in use with " + what);
    }

    /// The serial collector leaves some dead objects where they are, but not each time.
    private static long usedBytes() {
        var runtime = Runtime.getRuntime();
        var leastBytes = Long.MAX_VALUE;
        for (var i = 0; i < 4; i++) {
            System.gc();
            leastBytes = Math.min(leastBytes, runtime.totalMemory() - runtime.freeMemory());
        }
        return leastBytes;
    }
}
