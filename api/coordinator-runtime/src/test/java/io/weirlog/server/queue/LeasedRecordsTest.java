package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ConsumedRecord;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeasedRecordsTest implements LeasedRecords.Source {
    private static final int VALUE_BYTES = 1_000;
    private static final long TRUNCATED_AT = 3;
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicLong nanos = new AtomicLong();
    private final LeasedRecords records = new LeasedRecords(HeapAccount.unlimited(), this, 8 << 20, nanos::get);
    private int leaderEpoch;
    private int missedElections;
    private int refusedReads;
    private boolean hasLeader = true;
    private long epochEnd = TRUNCATED_AT;
    private int recordsPerReadMax = Integer.MAX_VALUE;

    /// A log in which compaction has taken each seventh record.
    private static List<ConsumedRecord> log(int partition, long from, long to, int epoch) {
        return LongStream.range(from, to)
                .filter(offset -> offset % 7 != 6)
                .mapToObj(offset -> ConsumedRecord.newBuilder()
                        .setOffset(offset)
                        .setKey(ByteString.copyFromUtf8(partition + "/" + epoch))
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                        .build())
                .toList();
    }

    @Override
    public LeasedRecords.EpochEnd endOfEpoch(TopicPartition id, LeaderEpoch epoch, RecordChunk chunk) {
        return new LeasedRecords.EpochEnd(epochEnd, new LeaderEpoch(leaderEpoch + missedElections));
    }

    @Override
    public RecordChunk read(TopicPartition id, long from, LeaderEpoch epoch, int bytesMax, ArchiveWait wait) {
        if (reads.incrementAndGet() <= refusedReads) {
            throw new ProblemException(ServerProblems.opening("jobs", id.partition()));
        }
        long end = from + Math.clamp(bytesMax / VALUE_BYTES, 1, recordsPerReadMax);
        return new RecordChunk(
                from,
                end,
                log(id.partition(), from, end, epoch.value()),
                new LeaderEpoch(Math.max(leaderEpoch, epoch.value())));
    }

    @Override
    public boolean hasLeader(TopicPartition id) {
        return hasLeader;
    }

    private void check(int partition, long from, int count, int epoch) {
        var range = new LeasedRange(
                new Claim.Lease(1, 1),
                new TopicPartition(TOPIC, partition),
                new Offset(from),
                count,
                new LeaderEpoch(epoch),
                1,
                (long) count * VALUE_BYTES);
        long end = epoch < leaderEpoch ? Math.min(epochEnd, from + count) : from + count;
        assertEquals(
                new LeasedRecords.Read(log(partition, from, end, epoch), from + count),
                records.read(range, Long.MAX_VALUE, ArchiveWait.ofMillis(60_000)));
    }

    @Test
    void aReadWaitsBrieflyForANewLeader() {
        refusedReads = 2;
        check(0, 0, 1, 0);
        refusedReads = Integer.MAX_VALUE;
        assertThrows(ProblemException.class, () -> check(1, 0, 1, 0));
    }

    @Test
    void aReadOfAPartitionWithoutALeaderFailsAtOnce() {
        hasLeader = false;
        refusedReads = 1;
        assertThrows(ProblemException.class, () -> check(0, 0, 1, 0));
    }

    @Test
    void concurrentReadsOfAnyRangesEqualTheLog() {
        IntStream.range(0, 300).parallel().forEach(seed -> {
            var random = new SplittableRandom(seed);
            check(random.nextInt(3), random.nextInt(2_000), random.nextInt(1, 100), 0);
        });
    }

    @Test
    void singleJobsShareReadsAlsoOutOfOrder() {
        check(0, 0, 1, 0);
        IntStream.range(0, 1_024).forEach(offset -> check(0, offset ^ 31, 1, 0));
        assertEquals(4, reads.get());
    }

    @Test
    void theRestOfALargeRangeDoesNotFillTheCache() {
        recordsPerReadMax = 90;
        check(0, 0, 100, 0);
        check(0, 150, 1, 0);
        assertEquals(3, reads.get());
    }

    @Test
    void neitherOldNorReplacedRecordsComeFromTheCache() {
        check(0, 0, 1, 0);
        check(0, 1, 1, 1);
        nanos.set(RecordCache.AGE_NANOS_MAX);
        check(0, 2, 1, 1);
        assertEquals(3, reads.get());
    }

    @Test
    void theCacheKeepsItsBound() {
        var cache = new RecordCache(HeapAccount.unlimited(), 100 * VALUE_BYTES, nanos::get);
        var epoch = new LeaderEpoch(0);
        var ids = IntStream.range(0, 50)
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
        ids.forEach(id -> cache.add(id, read(id, 0, epoch, 5 * id.partition() * VALUE_BYTES, ArchiveWait.forLeases())));
        int kept = ids.stream()
                .flatMap(id -> cache.find(id, 0, epoch).stream())
                .mapToInt(chunk -> chunk.records().size())
                .sum();
        assertTrue(kept > 0 && kept <= 100, kept + " records");
    }

    @Test
    void anOldLeaseGetsNoRecordOfALaterEpoch() {
        leaderEpoch = 1;
        check(0, TRUNCATED_AT, 1, 1);
        check(0, TRUNCATED_AT, 1, 0);
        check(0, 0, 5, 0);
        check(1, 0, 100, 0);
        check(0, TRUNCATED_AT + 1, 1, 1);
    }

    @Test
    void recordsThatAnUncleanElectionBringsBackAreNotRememberedAsGone() {
        leaderEpoch = 1;
        check(0, 0, 1, 0);
        check(1, TRUNCATED_AT, 1, 0);

        leaderEpoch = 2;
        epochEnd = 10;
        check(0, TRUNCATED_AT, 2, 0);
        check(1, TRUNCATED_AT, 2, 0);
    }

    @Test
    void aNewLeaderDoesNotVouchForTheRecordsOfAnOutdatedReplica() {
        leaderEpoch = 1;
        missedElections = 1;

        assertThrows(ProblemException.class, () -> check(0, 0, 1, 0));
    }
}
