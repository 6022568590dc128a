package io.weirlog.server.grpc.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.Compression;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.partition.RecordCodec;
import io.weirlog.v1.AbortedTransaction;
import io.weirlog.v1.Batch;
import io.weirlog.v1.BytesColumn;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.Header;
import io.weirlog.v1.Record;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Both forms return exactly what was written, across codecs, gaps, aborted batches, epochs and limits.
class BatchDecoderTest {
    private static final long ABORTING = 7;
    private static final AbortedBatches ABORTED = AbortedBatches.of(List.of(AbortedTransaction.newBuilder()
            .setProducerId(ABORTING)
            .setLastOffset(1_000_000)
            .build()));

    private final Random random = new Random(1);
    private ByteBuffer log = ByteBuffer.allocateDirect(1 << 20);
    private final List<ConsumedRecord> written = new ArrayList<>();
    private final Map<Long, Integer> epochs = new HashMap<>();
    private final HeapAccount account = new HeapAccount(256 << 20, 1_000, Runnable::run);
    private long end;

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void messagesHaveTheWrittenRecordsAndOneEpochEach(boolean columns, boolean onHeap) throws Exception {
        if (onHeap) {
            log = ByteBuffer.allocate(log.capacity());
        }
        for (int i = 0; i < 300; i++) {
            end += random.nextInt(4) / 3;
            var codec = List.of(Compression.values()).get(random.nextInt(Compression.values().length));
            append(codec, i / 7, random.nextInt(5) == 0, 0);
        }
        assertEquals(written, read(columns, 12));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchThatNeedsMoreMemoryDoesNotRepeatTheRecordsBeforeIt(boolean columns) throws Exception {
        append(Compression.NONE, 0, false, 0);
        append(Compression.ZSTD, 0, false, 2 << 20);
        assertEquals(written, read(columns, Integer.MAX_VALUE));
    }

    @Test
    void aBatchOfAFewMegabytesDoesNotWaitForTheMemoryOfTheLargest() throws Exception {
        append(Compression.ZSTD, 0, false, 1 << 20);
        try (var _ = account.work().take(100 << 20, Duration.ZERO).orElseThrow()) {
            assertEquals(written, read(false, Integer.MAX_VALUE));
        }
    }

    @Test
    void aFullNodePutsOffABatchThatCannotFit() throws Exception {
        append(Compression.ZSTD, 0, false, 10 << 20);
        account.heap().charge(Holder.REPLICAS, account.heap().room());
        var source = new BatchDecoder.Source(LedPartition.ID, log.duplicate().flip(), ABORTED, 0, end);
        var room = new BatchDecoder.Room(1, 1 << 20, true);
        assertEquals(Optional.empty(), new BatchUnpacker(account, 64 << 20).decode(source, room, new RecordMessages()));
        account.heap().release(Holder.REPLICAS, account.heap().room());
        assertEquals(written, read(false, Integer.MAX_VALUE));
    }

    @Test
    void aLargeBatchIsDecompressedOnceForAllItsResponses() throws Exception {
        var builder = new RecordBatchBuilder(Compression.GZIP, 128);
        for (int i = 0; i < 3; i++) {
            var value = ByteString.copyFrom(new byte[100_000]);
            RecordCodec.append(builder, Record.newBuilder().setValue(value).build(), 0);
        }
        var batch = builder.build();
        var partlyRead = new PartlyReadBatches(HeapAccount.unlimited(), 1 << 20);
        assertEquals(1, decodeOne(batch, 0, new BatchDecoder.Unpacking(1 << 20, partlyRead)));
        var withoutMemory = new BatchDecoder.Unpacking(1, partlyRead);
        assertEquals(2, decodeOne(batch, 1, withoutMemory));
        assertEquals(1, decodeOne(batch, 0, withoutMemory));
        assertEquals(3, decodeOne(batch, 2, withoutMemory));
        assertThrows(DecompressedTooLargeException.class, () -> decodeOne(batch, 0, withoutMemory));

        assertEquals(1, decodeOne(batch, 0, new BatchDecoder.Unpacking(1 << 20, partlyRead)));
        var ofNextLeader =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        ofNextLeader.putInt(12, 7); // The leader epoch, which the checksum does not cover.
        assertThrows(DecompressedTooLargeException.class, () -> decodeOne(ofNextLeader, 1, withoutMemory));

        var small = new PartlyReadBatches(HeapAccount.unlimited(), 300_000);
        assertEquals(1, decodeOne(batch, 0, new BatchDecoder.Unpacking(1 << 20, small)));
        assertThrows(
                DecompressedTooLargeException.class, () -> decodeOne(batch, 1, new BatchDecoder.Unpacking(1, small)));
    }

    /// Producer ids are consecutive, so one wrong bit can give a committed batch the id of a producer that has aborted.
    @Test
    void aDamagedBatchIsNotRemovedAsAborted() {
        append(Compression.NONE, 0, true, 0);
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.producer(ABORTING ^ 1, (short) 0, 0);
        builder.transactional();
        RecordCodec.append(builder, Record.getDefaultInstance(), 0);
        var damaged = builder.build()
                .putLong(0, end)
                .putInt(BatchFormat.LEADER_EPOCH_AT, 0)
                .putLong(BatchFormat.PRODUCER_ID_AT, ABORTING);
        log.put(damaged.duplicate()).flip();
        try (var kept = ABORTED.removeFrom(log, 0, end + 1)) {
            assertEquals(damaged.remaining(), kept.length());
        }
    }

    @Test
    void aKeptBatchServesNeitherItsRewriteNorAnotherPartition() throws Exception {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        for (int i = 0; i < 200; i++) {
            builder.append(0, null, new byte[200], List.of());
        }
        var batch = builder.build();
        var unpacking = new BatchDecoder.Unpacking(1 << 20, new PartlyReadBatches(account, 1 << 20));
        assertEquals(1, decodeOne(batch, 0, unpacking));

        // Compaction and erasure rewrite a batch like this, here down to every other record.
        var rewriter = new BatchRewriter();
        rewriter.start(RecordBatch.of(batch), OptionalLong.empty());
        for (var records = RecordReader.open(RecordBatch.of(batch), 1 << 20); records.next(); ) {
            if (records.offset() % 2 == 1) {
                rewriter.keep(records);
            }
        }
        var rewritten = rewriter.finish(RecordBatch.of(batch));
        for (int offset = 0; offset < 198; offset++) {
            assertEquals((offset | 1) + 1, decodeOne(rewritten, offset, unpacking));
            assertEquals(offset + 1, decodeOne(batch, offset, unpacking));
        }

        var headerAlone = ByteBuffer.allocate(batch.remaining()).put(0, batch, 0, BatchFormat.HEADER_BYTES);
        assertEquals(101, decodeOne(headerAlone, 100, unpacking));
        var other = new TopicPartition(LedPartition.ID.topicId(), 1);
        assertThrows(MalformedBatchException.class, () -> decodeOne(other, headerAlone, 100, unpacking));
    }

    private static long decodeOne(ByteBuffer batch, long offset, BatchDecoder.Unpacking unpacking) throws Exception {
        return decodeOne(LedPartition.ID, batch, offset, unpacking);
    }

    /// Returns the offset after the record.
    private static long decodeOne(TopicPartition id, ByteBuffer batch, long offset, BatchDecoder.Unpacking unpacking)
            throws Exception {
        try (var sink = new RecordMessages()) {
            var source = new BatchDecoder.Source(
                    id,
                    batch.duplicate(),
                    ABORTED,
                    offset,
                    RecordBatch.of(batch).nextOffset());
            return BatchDecoder.decode(source, new BatchDecoder.Room(1, 1 << 20, true), sink, unpacking)
                    .nextOffset();
        }
    }

    private void append(Compression codec, int epoch, boolean aborted, int zeroBytes) {
        var builder = new RecordBatchBuilder(codec, 128);
        if (aborted) {
            builder.producer(ABORTING, (short) 0, 0);
            builder.transactional();
        }
        long base = end;
        for (int left = random.nextInt(5); left >= 0; left--) {
            var record = Record.newBuilder().setTimestamp(ProtoTimes.timestamp(random.nextLong(1L << 42)));
            var expected = ConsumedRecord.newBuilder().setOffset(end).setTimestamp(record.getTimestamp());
            bytes().ifPresent(key -> expected.setKey(record.setKey(key).getKey()));
            var value = zeroBytes > 0 ? Optional.of(ByteString.copyFrom(new byte[zeroBytes])) : bytes();
            value.ifPresent(record::setValue);
            value.ifPresent(expected::setValue);
            while (random.nextInt(3) == 0) {
                var header = Header.newBuilder().setKey("ü".repeat(random.nextInt(3)));
                bytes().ifPresent(header::setValue);
                record.addHeaders(header);
            }
            RecordCodec.append(builder, record.build(), 0);
            if (!aborted) {
                written.add(expected.addAllHeaders(record.getHeadersList()).build());
            }
            epochs.put(end++, epoch);
        }
        log.put(builder.build().putLong(0, base).putInt(BatchFormat.LEADER_EPOCH_AT, epoch));
    }

    private Optional<ByteString> bytes() {
        var bytes = new byte[random.nextInt(4)];
        random.nextBytes(bytes);
        return random.nextBoolean() ? Optional.of(ByteString.copyFrom(bytes)) : Optional.empty();
    }

    private List<ConsumedRecord> read(boolean columns, int recordsMax) throws Exception {
        var all = new ArrayList<ConsumedRecord>();
        log.flip();
        for (long position = 0; position < end; ) {
            var room = new BatchDecoder.Room(1 + random.nextInt(recordsMax), 1 << 20, true);
            try (RecordSink sink = columns ? new ColumnWriter(1) : new RecordMessages()) {
                var source = new BatchDecoder.Source(LedPartition.ID, log, ABORTED, position, end);
                var progress = new BatchUnpacker(account, 64 << 20)
                        .decode(source, room, sink)
                        .orElseThrow();
                var batch = Batch.newBuilder().setBaseOffset(position);
                var values = ByteString.newOutput();
                try (var payload = sink.writeTo(batch)) {
                    payload.writeTo(values);
                }
                var records = columns
                        ? ofColumns(batch, values.toByteString())
                        : batch.getRecords().getRecordsList();
                assertEquals(progress.records(), records.size());
                assertTrue(records.size() <= room.records() && progress.nextOffset() > position);
                int epoch = progress.lastEpoch().orElseThrow();
                records.forEach(record -> assertEquals(epochs.get(record.getOffset()), epoch));
                position = progress.nextOffset();
                assertEquals(epochs.get(position - 1), epoch);
                all.addAll(records);
            }
        }
        return all;
    }

    private static List<ConsumedRecord> ofColumns(Batch.Builder batch, ByteString valueBytes) {
        var columns = batch.getColumns();
        var offsets = numbers(columns.getOffsets());
        var times = numbers(columns.getTimestampsMs());
        var counts = numbers(columns.getHeaderCounts());
        var names = numbers(columns.getHeaderNameIndexes());
        var values = columns.getValues().toBuilder().setData(valueBytes).build();
        var records = new ArrayList<ConsumedRecord>();
        int headers = 0;
        for (int i = 0; times.hasRemaining(); i++) {
            var record = ConsumedRecord.newBuilder()
                    .setOffset(offsets.hasRemaining() ? offsets.getLong() : batch.getBaseOffset() + i)
                    .setTimestamp(ProtoTimes.timestamp(times.getLong()));
            entry(columns.getKeys(), i, record::setKey);
            entry(values, i, record::setValue);
            for (int left = counts.hasRemaining() ? counts.getInt() : 0; left > 0; left--) {
                var header = record.addHeadersBuilder().setKey(columns.getHeaderNames(names.getInt()));
                entry(columns.getHeaderValues(), headers++, header::setValue);
            }
            records.add(record.build());
        }
        return records;
    }

    private static void entry(BytesColumn column, int index, Consumer<ByteString> ifPresent) {
        var lengths = numbers(column.getLengths());
        if (lengths.hasRemaining() && !column.getNullsList().contains(index)) {
            int start = 0;
            for (int i = 0; i < index; i++) {
                start += lengths.getInt();
            }
            ifPresent.accept(column.getData().substring(start, start + lengths.getInt()));
        }
    }

    private static ByteBuffer numbers(ByteString bytes) {
        return bytes.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }
}
