package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.internal.v1.OfferRecordsRequest;
import io.weirlog.log.LogSlice;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.partition.PartitionReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RunScanTest {
    private static final long END = 7;

    /// Offsets 0 to 6 in three batches.
    private static ByteBuffer log() {
        var log = ByteBuffer.allocate(1_000);
        long offset = 0;
        for (var values : List.of(List.of("a", "b"), List.of("c", "d", "e"), List.of("f", "g"))) {
            int at = log.position();
            log.put(TestNode.batch(Compression.NONE, values.toArray(String[]::new)));
            RecordBatch.stampBaseOffset(log, at, offset);
            offset += values.size();
        }
        return log.flip();
    }

    private static RunScan scan(ByteBuffer log, long from, int recordsMax, boolean keys) {
        var end = new Offset(END);
        var epoch = new LeaderEpoch(9);
        var data = new PartitionReadResult.Data(
                LogSlice.ofCopy(log, Offset.ZERO, end), Offset.ZERO, end, end, end, epoch, List.of(), Optional.empty());
        return new RunScan(
                data,
                from,
                OfferRecordsRequest.newBuilder()
                        .setRecordsMax(recordsMax)
                        .setWithKeys(keys)
                        .build(),
                offset -> Optional.of(epoch).filter(_ -> offset > 0),
                new RunScan.Permits(new Semaphore(1), new Semaphore(1)));
    }

    private static List<Long> offsets(RunScan scan) {
        return scan.runs().stream()
                .flatMap(run -> LongStream.range(run.getStartOffset(), run.getStartOffset() + run.getCount())
                        .boxed())
                .toList();
    }

    @Test
    void anOfferBeginsWithinABatchAndFinishesItsLast() throws Exception {
        for (var keys : List.of(false, true)) {
            var scan = scan(log(), 1, 2, keys);
            scan.run();
            assertEquals(List.of(1L, 2L, 3L, 4L), offsets(scan));
            assertEquals(5, scan.next());
        }
    }

    @Test
    void anOffsetThatTheLogNoLongerKnowsKeepsTheEpochOfItsBatch() throws Exception {
        var scan = scan(log().putInt(Long.BYTES + Integer.BYTES, 4), 0, 100, false);
        scan.run();
        assertEquals(
                List.of(4, 9, 9),
                scan.runs().stream().map(run -> run.getLeaderEpoch()).toList());
    }

    @Test
    void compactedOffsetsAreInNoRun() throws Exception {
        var log = log();
        var first = RecordBatch.at(log, 0);
        var last = RecordBatch.at(
                log, first.sizeBytes() + RecordBatch.at(log, first.sizeBytes()).sizeBytes());
        var scan = scan(
                ByteBuffer.allocate(1_000).put(first.slice()).put(last.slice()).flip(), 0, 100, false);
        scan.run();
        assertEquals(List.of(0L, 1L, 5L, 6L), offsets(scan));
        assertEquals(3, scan.runs().getLast().getCompactedBefore());
        assertEquals(0, scan.compacted());
        assertEquals(END, scan.next());
    }

    @Test
    void noFlippedBitSkipsAJob() throws IOException {
        int refused = 0;
        for (int bit = 0, bits = 8 * log().limit(); bit < bits; bit++) {
            var log = log();
            log.put(bit / 8, (byte) (log.get(bit / 8) ^ (1 << (bit % 8))));
            var scan = scan(log, 0, 100, false);
            try {
                scan.run();
            } catch (MalformedBatchException e) {
                refused++;
            }
            assertEquals(LongStream.range(0, scan.next()).boxed().toList(), offsets(scan), "bit " + bit);
            assertTrue(scan.next() <= END);
        }
        assertTrue(refused > 0);
    }

    @Test
    void keysAreHashedByMurmur3() {
        assertEquals(0xcbd8a7b341bd9b02L, RunScan.hash(StandardCharsets.UTF_8.encode("hello")));
    }
}
