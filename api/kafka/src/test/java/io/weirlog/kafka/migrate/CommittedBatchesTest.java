package io.weirlog.kafka.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.log.BatchCheckResult;
import io.weirlog.log.BatchValidator;
import io.weirlog.log.LogConfig;
import io.weirlog.log.TimestampBounds;
import io.weirlog.memory.FixedPool;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Record;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordHeader;
import io.weirlog.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Kafka's log as Weirlog is to have it, against a list of what a reader of committed records must see.
class CommittedBatchesTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final long START = 5_000_000_000L;
    private static final int PRODUCERS = 3;

    /// A random log of Kafka's, as its brokers write it.
    private static final class KafkaLog {
        private final Random random;
        private final List<MemoryRecords> batches = new ArrayList<>();
        /// By the offsets of their markers.
        private final TreeMap<Long, AbortedTransaction> aborted = new TreeMap<>();

        private final List<Record> committed = new ArrayList<>();
        /// Of producers with an open transaction: its first offset, and its records.
        private final TreeMap<Long, Long> open = new TreeMap<>();

        private final TreeMap<Long, List<Record>> pending = new TreeMap<>();
        private long end = START;

        KafkaLog(Random random) {
            this.random = random;
            for (var i = 0; i < 40; i++) {
                if (random.nextInt(8) == 0) {
                    end += random.nextInt(5) == 0
                            ? 3_000_000_000L
                            : 1 + random.nextInt(5); // Compaction leaves nothing.
                }
                var producer = (long) random.nextInt(PRODUCERS);
                if (open.containsKey(producer) && random.nextInt(3) == 0) {
                    finish(producer, random.nextBoolean());
                } else {
                    write(producer, random.nextBoolean() || open.containsKey(producer));
                }
            }
            List.copyOf(open.keySet()).forEach(producer -> finish(producer, true));
            committed.sort((one, other) -> Long.compare(one.offset(), other.offset()));
        }

        private void write(long producer, boolean transactional) {
            var count = 1 + random.nextInt(4);
            var types = CompressionType.values();
            var byAppend = random.nextInt(4) == 0;
            var records = new ArrayList<Record>();
            try (var builder = MemoryRecords.builder(
                    ByteBuffer.allocate(1024),
                    (byte) 2,
                    Compression.of(types[random.nextInt(types.length)]).build(),
                    byAppend ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                    end,
                    byAppend ? NOW : -1,
                    transactional ? producer : -1,
                    (short) (transactional ? 0 : -1),
                    transactional ? 0 : -1,
                    transactional,
                    5)) {
                var offset = end;
                for (var i = 0; i < count; i++) {
                    offset += random.nextInt(3) == 0 ? random.nextInt(4) : 0; // Compaction leaves the others.
                    records.add(record(offset, byAppend));
                    builder.appendWithOffset(offset++, simple(records.getLast()));
                }
                end = offset + random.nextInt(2);
                builder.overrideLastOffset(end - 1);
                batches.add(builder.build());
            }
            if (transactional) {
                open.putIfAbsent(producer, records.getFirst().offset());
                pending.computeIfAbsent(producer, _ -> new ArrayList<>()).addAll(records);
            } else {
                committed.addAll(records);
            }
        }

        private Record record(long offset, boolean byAppend) {
            return new Record(
                    offset,
                    byAppend ? NOW : NOW - random.nextInt(1000),
                    random.nextBoolean() ? ("key " + offset).getBytes(UTF_8) : null,
                    random.nextBoolean() ? ("value " + offset).getBytes(UTF_8) : null,
                    random.nextBoolean()
                            ? List.of(new RecordHeader("a", null), new RecordHeader("a", new byte[] {1}))
                            : List.of());
        }

        private static SimpleRecord simple(Record record) {
            var headers = record.headers().stream()
                    .map(header ->
                            new org.apache.kafka.common.header.internals.RecordHeader(header.key(), header.value()))
                    .toArray(Header[]::new);
            return new SimpleRecord(record.timestampMillis(), record.key(), record.value(), headers);
        }

        private void finish(long producer, boolean commits) {
            var first = Objects.requireNonNull(open.remove(producer));
            var records = Objects.requireNonNull(pending.remove(producer));
            if (commits) {
                committed.addAll(records);
            } else {
                aborted.put(
                        end, new AbortedTransaction().setProducerId(producer).setFirstOffset(first));
            }
            var type = commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
            batches.add(MemoryRecords.withEndTransactionMarker(
                    end++, NOW, 5, producer, (short) 0, new EndTransactionMarker(type, 0)));
        }

        /// What a broker answers: whole batches from the one on that holds the offset.
        List<MutableRecordBatch> from(long offset) {
            var found = new ArrayList<MutableRecordBatch>();
            for (var records : batches) {
                for (var batch : records.batches()) {
                    if (batch.lastOffset() >= offset) {
                        found.add(batch);
                    }
                }
            }
            return found;
        }
    }

    private static List<Record> records(List<ByteBuffer> batches) throws Exception {
        var records = new ArrayList<Record>();
        for (var batch : batches) {
            records.addAll(RecordReader.readAll(RecordBatch.of(batch), 1 << 20));
        }
        return records;
    }

    @Test
    void everyCommittedRecordIsThereAndEveryOffsetBelongsToABatch() throws Exception {
        for (var seed = 0; seed < 500; seed++) {
            var message = "seed " + seed;
            var log = new KafkaLog(new Random(seed));
            var from = seed % 3 == 0 ? START : START + new Random(seed).nextLong(log.end - START);
            var made = CommittedBatches.of(
                    from, log.from(from), List.copyOf(log.aborted.tailMap(from).values()));
            var next = from;
            for (var batch : made) {
                assertEquals(next, RecordBatch.of(batch).baseOffset(), message);
                assertInstanceOf(
                        BatchCheckResult.Valid.class,
                        BatchValidator.validate(batch, LogConfig.defaults().importLimits(), TimestampBounds.NONE),
                        message);
                next = RecordBatch.of(batch).nextOffset();
            }
            assertEquals(log.end, next, message);
            var expected = log.committed.stream()
                    .filter(record -> record.offset() >= from)
                    .toList();
            assertEquals(expected, records(made), message);
        }
    }

    /// Packing is the greater part of the work, and producers have done it.
    @Test
    void recordsStayPackedAsTheyWere() throws Exception {
        for (var type : CompressionType.values()) {
            var source = MemoryRecords.withRecords(
                    Compression.of(type).build(),
                    new SimpleRecord(NOW, "k".getBytes(UTF_8), new byte[5000]),
                    new SimpleRecord(NOW, "k".getBytes(UTF_8), new byte[5000]));
            var made = CommittedBatches.of(0, source.batches(), List.of()).getFirst();
            assertEquals(type.id, RecordBatch.of(made).compressionId());
            assertEquals(source.sizeInBytes(), made.remaining());
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "0, true", "1, true"})
    void aBatchThatUnpacksToMuchOfTheHeapIsEncodedAnew(int from, boolean hasHorizon) throws Exception {
        var value = new byte[1 << 20];
        int count = (int) Math.min(FixedPool.HEAP_BYTES / 8 / value.length, 1_024) + 1;
        ByteBuffer source;
        try (var builder = MemoryRecords.builder(
                ByteBuffer.allocate(1024), Compression.zstd().build(), TimestampType.CREATE_TIME, 0)) {
            for (var i = 0; i < count; i++) {
                builder.append(NOW + i, null, value);
            }
            source = builder.build().buffer();
        }
        if (hasHorizon) {
            source.putShort(BatchFormat.ATTRIBUTES_AT, (short)
                    (RecordBatch.of(source).attributes() | BatchFormat.DELETE_HORIZON_BIT));
            RecordBatch.stampCrc(source, 0);
        }

        var made =
                CommittedBatches.of(from, MemoryRecords.readableRecords(source).batches(), List.of());

        assertEquals(1, made.size());
        var batch = RecordBatch.of(made.getFirst());
        assertEquals(from, batch.baseOffset());
        assertEquals(count - from, batch.recordCount());
        assertEquals(NOW + from, batch.baseTimestamp());
        assertFalse(batch.hasDeleteHorizon());
    }

    /// A batch is encoded anew if the partition begins inside it.
    @Test
    void timesBefore1970Stay() throws Exception {
        var builder = new RecordBatchBuilder(io.weirlog.record.Compression.NONE, 256);
        var times = List.of(NOW, -86_400_000L, -62_135_596_800_000L, NOW);
        times.forEach(time -> builder.append(time, null, new byte[1], List.of()));
        var source = MemoryRecords.readableRecords(builder.build());
        for (var from = 0; from < times.size(); from++) {
            var made = CommittedBatches.of(from, source.batches(), List.of());
            assertEquals(
                    times.subList(from, times.size()),
                    records(made).stream().map(Record::timestampMillis).toList());
        }
    }

    /// From before Kafka 0.11, and not rewritten since.
    @Test
    void oldFormatsBecomeTheCurrentOne() throws Exception {
        for (byte magic = 0; magic < 2; magic++) {
            var source = MemoryRecords.withRecords(
                    magic,
                    Compression.gzip().build(),
                    new SimpleRecord(magic == 0 ? -1 : NOW, "a".getBytes(UTF_8), "1".getBytes(UTF_8)),
                    new SimpleRecord(magic == 0 ? -1 : NOW, "b".getBytes(UTF_8), null));
            var made = CommittedBatches.of(0, source.batches(), List.of());
            assertEquals(1, made.size());
            assertEquals(
                    CompressionType.GZIP.id, RecordBatch.of(made.getFirst()).compressionId());
            var time = magic == 0 ? -1 : NOW;
            assertEquals(
                    List.of(
                            new Record(0, time, "a".getBytes(UTF_8), "1".getBytes(UTF_8), List.of()),
                            new Record(1, time, "b".getBytes(UTF_8), null, List.of())),
                    records(made));
        }
    }
}
