package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.internal.v1.OfferRecordsRequest;
import io.weirlog.internal.v1.OfferedRun;
import io.weirlog.log.LogSlice;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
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
        return scan(
                log,
                from,
                new Offset(END),
                OfferRecordsRequest.newBuilder().setRecordsMax(recordsMax).setWithKeys(keys));
    }

    /// Scans one batch that has a record for each character, with the key of [#key].
    private static RunScan scanKeys(String keys, boolean joins) throws Exception {
        var batch = new RecordBatchBuilder(Compression.NONE, 256);
        keys.chars().forEach(key -> batch.append(1_000, key(key), null, List.of()));
        var request = OfferRecordsRequest.newBuilder()
                .setRecordsMax(1)
                .setWithKeys(true)
                .setJoinsKeys(joins);
        var scan = scan(batch.build(), 0, new Offset(keys.length()), request);
        scan.run();
        return scan;
    }

    private static byte @Nullable [] key(int name) {
        return switch (name) {
            case '-' -> null;
            case '_' -> new byte[0];
            case 'A' -> new byte[] {'a', 0, 0};
            default -> new byte[] {(byte) name, 0};
        };
    }

    private static List<Long> hashes(RunScan scan) {
        return scan.runs().stream()
                .map(run -> run.getKeyHashesCount() == 1
                        ? Collections.nCopies(run.getCount(), run.getKeyHashes(0))
                        : run.getKeyHashesList())
                .flatMap(List::stream)
                .toList();
    }

    private static RunScan scan(ByteBuffer log, long from, Offset end, OfferRecordsRequest.Builder request) {
        return scan(log, from, end, request, HeapAccount.unlimited().work());
    }

    @Test
    void aBatchThatAFullHeapCannotUnpackWaitsBehindTheEarlierJobs() throws Exception {
        var packed = new RecordBatchBuilder(Compression.ZSTD, 256);
        packed.append(1_000, null, new byte[8 << 20], List.of());
        var large = packed.build();
        RecordBatch.stampBaseOffset(large, 0, END);
        var both = ByteBuffer.allocate(10_000).put(log()).put(large.duplicate()).flip();
        var end = new Offset(END + 1);
        var request = OfferRecordsRequest.newBuilder().setRecordsMax(100).setWithKeys(true);
        var account = new HeapAccount(128 << 20, 100, Runnable::run);
        account.heap().charge(Holder.GROUPS, account.heap().room());

        var earlier = scan(both, 0, end, request, account.work());
        earlier.run();
        assertEquals(END, earlier.next());
        var refusal = assertThrows(ProblemException.class, scan(large, END, end, request, account.work())::run);
        assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, refusal.problem().getReason());

        account.heap().release(Holder.GROUPS, account.heap().room() / 2);
        var later = scan(large, END, end, request, account.work());
        later.run();
        assertEquals(List.of(END), offsets(later));
        assertEquals(0, account.work().bytesInUse());
    }

    private static RunScan scan(
            ByteBuffer log, long from, Offset end, OfferRecordsRequest.Builder request, WorkMemory work) {
        var epoch = new LeaderEpoch(9);
        var data = new PartitionReadResult.Data(
                LogSlice.ofCopy(log, Offset.ZERO, end), Offset.ZERO, end, end, end, epoch, List.of(), Optional.empty());
        return new RunScan(
                data,
                from,
                request.build(),
                offset -> Optional.of(epoch).filter(_ -> offset > 0),
                new RunScan.Permits(new Semaphore(1), work));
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
    void recordsWithOneKeyShareAHashOnRequest() throws Exception {
        var keys = "a".repeat(50) + "b".repeat(20) + "aaAa_-_a--a";
        var expected = keys.chars()
                .mapToObj(key -> BatchRuns.hash(
                        Optional.ofNullable(key(key)).map(ByteBuffer::wrap).orElse(null)))
                .toList();
        assertEquals(expected, scanKeys(keys, false).runs().getFirst().getKeyHashesList());
        var joined = scanKeys(keys, true);
        assertEquals(expected, hashes(joined));
        assertEquals(LongStream.range(0, keys.length()).boxed().toList(), offsets(joined));
        assertEquals(
                List.of(1, 1, 11),
                joined.runs().stream().map(OfferedRun::getKeyHashesCount).toList());
    }

    @Test
    void anOfferOfOneKeyIsLongerButBounded() throws Exception {
        int bound = QueueLimits.JOBS_MAX * Demand.JOINED_RECORDS_PER_RECORD;
        long scanned = scanKeys("a".repeat(bound + 1), true).next();
        assertTrue(scanned > bound / 2 && scanned <= bound, scanned + " records");
        assertEquals(
                QueueLimits.JOBS_MAX,
                scanKeys("ab".repeat(QueueLimits.JOBS_MAX), true).next());
    }

    @Test
    void keysAreHashedByMurmur3() {
        assertEquals(0xcbd8a7b341bd9b02L, BatchRuns.hash(StandardCharsets.UTF_8.encode("hello")));
    }
}
