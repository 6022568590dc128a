package io.weirlog.server.partition;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.Markers;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.grpc.consume.FetchReader;
import io.weirlog.server.grpc.consume.LedReads;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A log that this broker leads in epoch 1, with records of epoch 0:
/// ```
/// offset  0 1                2 3             4        5              6 7
///         producer 7's, in   its transaction its end: without a      producer 8's, in
///         a transaction      goes on         aborted  transaction    an open transaction
/// time    10 11              30 31           -        20             25 26
/// ```
@Timeout(60)
class PartitionReadsTest {
    private static final TopicPartition ID = LedPartition.ID;
    private static final LeaderEpoch WRITTEN_IN = new LeaderEpoch(0);
    private static final LeaderEpoch LED_IN = new LeaderEpoch(1);
    private static final Offset STABLE = new Offset(6);
    private static final Offset END = new Offset(8);
    private static final long MARKER_TIME = 5;

    @TempDir
    private Path folder;

    @BeforeEach
    void write() throws Exception {
        var identity = new PartitionIdentity(LedPartition.TOPIC, ID);
        var place = folder.resolve(LedPartition.TOPIC + "-0");
        try (var log = PartitionLog.open(new FileStorage(), place, identity, LogConfig.defaults())) {
            log.beginEpoch(WRITTEN_IN);
            append(log, transactional(7, 0, 10));
            append(log, transactional(7, 2, 30));
            var aborted = new TransactionMarker(7, (short) 1, TransactionMarker.Outcome.ABORT, 0);
            Markers.append(log, aborted, WRITTEN_IN, MARKER_TIME);
            var plain = new RecordBatchBuilder(Compression.NONE, 128);
            plain.append(20, null, new byte[10], List.of());
            append(log, plain.build());
            append(log, transactional(8, 0, 25));
        }
    }

    private static ByteBuffer transactional(long producerId, int sequence, long timeMillis) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.producer(producerId, (short) 0, sequence);
        builder.transactional();
        builder.append(timeMillis, null, new byte[10], List.of());
        builder.append(timeMillis + 1, null, new byte[10], List.of());
        return builder.build();
    }

    private static void append(PartitionLog log, ByteBuffer batch) throws Exception {
        log.append(List.of(batch), WRITTEN_IN, 1);
    }

    /// Leads it alone, and knows its end.
    private LedPartition led() throws Exception {
        var led = new LedPartition(folder, List.of(LedPartition.SELF));
        await(
                "it knows its end",
                () -> led.partitions.view(ID).orElseThrow() instanceof PartitionView.Leading view
                        && view.knowsItsEnd());
        return led;
    }

    private static PartitionReadResult read(
            LedPartition led, long from, Optional<LeaderEpoch> lastEpoch, IsolationLevel level) throws Exception {
        return new PartitionReads(led.partitions)
                .read(new PartitionRead(ID, from, lastEpoch, 10_000, level, false))
                .get(20, TimeUnit.SECONDS);
    }

    private static PartitionReadResult.Data data(LedPartition led, long from, IsolationLevel level) throws Exception {
        var data = assertInstanceOf(PartitionReadResult.Data.class, read(led, from, Optional.empty(), level));
        data.slice().close();
        return data;
    }

    private static void assertRefused(ReadRefusal refusal, LedPartition led, long from, Optional<LeaderEpoch> lastEpoch)
            throws Exception {
        var outcome = read(led, from, lastEpoch, IsolationLevel.READ_UNCOMMITTED);
        assertEquals(new PartitionReadResult.Refused(refusal), outcome);
    }

    private static OffsetResult list(LedPartition led, OffsetQuery query, IsolationLevel level) throws Exception {
        return new PartitionReads(led.partitions).list(ID, query, level).get(20, TimeUnit.SECONDS);
    }

    @Test
    void readersOfCommittedRecordsStopBeforeWhatIsOpenAndHearWhatWasAborted() throws Exception {
        try (var led = led()) {
            var all = data(led, 0, IsolationLevel.READ_UNCOMMITTED);
            assertEquals(END, all.slice().nextOffset());
            assertEquals(List.of(), all.aborted());

            var committed = data(led, 0, IsolationLevel.READ_COMMITTED);
            assertEquals(STABLE, committed.slice().nextOffset());
            var aborted = committed.aborted().getFirst();
            assertEquals(
                    List.of(7L, 0L, 4L), List.of(aborted.producerId(), aborted.firstOffset(), aborted.lastOffset()));
            assertEquals(List.of(), data(led, 5, IsolationLevel.READ_COMMITTED).aborted());

            for (var data : List.of(all, committed)) {
                assertEquals(STABLE, data.lastStableOffset());
                assertEquals(END, data.highWatermark());
                assertEquals(LED_IN, data.leaderEpoch());
            }
        }
    }

    @Test
    void aFetchTellsTheLastStableOffset() throws Exception {
        try (var led = led()) {
            var wanted =
                    FetchPartition.newBuilder().setTopic(LedPartition.TOPIC).build();
            var entry = new FetchReader(led.topics, LedReads.reader(led), FetchRequest.getDefaultInstance())
                    .read(List.of(wanted), 10_000)
                    .join()
                    .getFirst()
                    .partition();
            assertEquals(STABLE.value(), entry.getLastStableOffset());
            assertEquals(END.value(), entry.getHighWatermark());
        }
    }

    @Test
    void aListedPositionStaysValidWhenTheLogForgetsItsEmptyEpoch() throws Exception {
        var level = IsolationLevel.READ_COMMITTED;
        OffsetResult.Found listed;
        try (var led = led()) {
            listed = (OffsetResult.Found) list(led, new OffsetQuery.Latest(), level);
        }
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF), LogConfig.defaults(), new LeaderEpoch(2))) {
            led.append();
            var reads = new PartitionReads(led.partitions);
            var read = new PartitionRead(ID, listed.offset().value(), listed.epoch(), 1, level, false);
            assertInstanceOf(PartitionReadResult.Data.class, reads.read(read).join())
                    .slice()
                    .close();
            assertEquals(
                    new PartitionReadResult.Refused(new ReadRefusal.Truncated(WRITTEN_IN, END)),
                    reads.read(read.withExactEpoch()).join());
        }
    }

    @Test
    void aReaderHearsWhyItCannotGoOn() throws Exception {
        try (var led = led()) {
            assertRefused(new ReadRefusal.OutOfRange(Offset.ZERO, END), led, -1, Optional.of(WRITTEN_IN));
            assertRefused(new ReadRefusal.OutOfRange(Offset.ZERO, END), led, 9, Optional.empty());
            assertRefused(new ReadRefusal.Truncated(WRITTEN_IN, END), led, 9, Optional.of(WRITTEN_IN));
            assertRefused(new ReadRefusal.UnknownEpoch(LED_IN), led, 3, Optional.of(new LeaderEpoch(2)));
            var elsewhere = new PartitionRead(
                    new TopicPartition(ID.topicId(), 1),
                    0,
                    Optional.empty(),
                    10_000,
                    IsolationLevel.READ_UNCOMMITTED,
                    true);
            assertEquals(
                    new PartitionReadResult.Refused(new ReadRefusal.NotLeader()),
                    new PartitionReads(led.partitions).read(elsewhere).join());
        }
    }

    @Test
    void offsetsAreFoundByPlaceTimeAndEpoch() throws Exception {
        try (var led = led()) {
            assertFound(0, led, new OffsetQuery.Earliest());
            assertFound(8, led, new OffsetQuery.Latest());
            assertFound(3, led, new OffsetQuery.At(3));
            assertFound(2, led, new OffsetQuery.AtTime(20));
            assertFound(3, led, new OffsetQuery.LatestTime());
            assertEquals(
                    new OffsetResult.Found(END, OptionalLong.empty(), WRITTEN_IN),
                    list(led, new OffsetQuery.EndOfEpoch(WRITTEN_IN), IsolationLevel.READ_UNCOMMITTED));
            assertEquals(
                    new OffsetResult.TooLate(END, LED_IN),
                    list(led, new OffsetQuery.AtTime(32), IsolationLevel.READ_UNCOMMITTED));
            assertEquals(
                    new OffsetResult.Found(STABLE, OptionalLong.empty(), LED_IN),
                    list(led, new OffsetQuery.Latest(), IsolationLevel.READ_COMMITTED));
        }
    }

    private static void assertFound(long offset, LedPartition led, OffsetQuery query) throws Exception {
        var found = assertInstanceOf(OffsetResult.Found.class, list(led, query, IsolationLevel.READ_UNCOMMITTED));
        assertEquals(new Offset(offset), found.offset());
    }

    /// Its follower says nothing: what the leader before had acknowledged is beyond the watermark that it knows.
    @Test
    void aNewLeaderTellsNoEndThatCouldGoBack() throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF, new BrokerId(2)))) {
            var data = data(led, 0, IsolationLevel.READ_UNCOMMITTED);
            assertEquals(END, data.toldWatermark());
            assertEquals(Offset.ZERO, data.highWatermark());
            assertEquals(Offset.ZERO, data.lastStableOffset());
            for (var query :
                    List.of(new OffsetQuery.Latest(), new OffsetQuery.AtTime(20), new OffsetQuery.LatestTime())) {
                assertEquals(
                        new OffsetResult.Refused(new ReadRefusal.Loading()),
                        list(led, query, IsolationLevel.READ_UNCOMMITTED));
            }
            // Only another leader could tell whether that was truncated.
            assertRefused(new ReadRefusal.NotLeader(), led, 9, Optional.of(LED_IN));
        }
    }
}
