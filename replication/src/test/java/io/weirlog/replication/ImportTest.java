package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.Offset;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.log.LogConfig;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Batches that keep the offsets that they had in another log.
class ImportTest extends ThreeBrokers {
    /// Retention would delete old records as soon as the import ends.
    private static final long NOW = System.currentTimeMillis();

    private static final LogConfig IMPORTING =
            LogConfig.builder().importing(true).build();

    private static AppendResult append(ReplicaManager leader, long base, ByteBuffer batch) throws Exception {
        return later(leader, base, batch).get(20, TimeUnit.SECONDS);
    }

    private static CompletableFuture<AppendResult> later(ReplicaManager leader, long base, ByteBuffer batch) {
        var result = new CompletableFuture<AppendResult>();
        var offsets = RecordBatch.of(batch).lastOffsetDelta() + 1;
        leader.append(
                ID,
                new AppendCommand(
                        Payload.of(batch),
                        offsets,
                        Acks.ALL,
                        Optional.of(new Offset(base)),
                        Optional.empty(),
                        true,
                        System.nanoTime() + TimeUnit.SECONDS.toNanos(20),
                        result::complete,
                        Optional.empty(),
                        false,
                        Optional::empty));
        return result;
    }

    private static AppendRefusal refusal(AppendResult result) {
        return assertInstanceOf(AppendResult.NotAppended.class, result).refusal();
    }

    private static ByteBuffer first() {
        return ImportedBatches.of(0, 10, NOW, 2, 7);
    }

    private static ByteBuffer second() {
        return ImportedBatches.of(10, 15, NOW, 10);
    }

    @Test
    void onlyImportsGetInAndOnlyWhileTheTopicIsImported() throws Exception {
        try (var partition = new LonePartition(folder.resolve("lone"))) {
            partition.host(IMPORTING);
            assertInstanceOf(AppendRefusal.Importing.class, refusal(partition.append()));
            assertInstanceOf(AppendResult.Appended.class, append(partition.partitions(), 0, first()));

            partition.host(LogConfig.defaults());
            assertInstanceOf(AppendRefusal.NotImporting.class, refusal(append(partition.partitions(), 10, second())));
            // What is there is, whatever the topic has become.
            assertInstanceOf(AppendResult.Repeated.class, append(partition.partitions(), 0, first()));
            var appended = assertInstanceOf(AppendResult.Appended.class, partition.append());
            assertEquals(new Offset(10), appended.baseOffset());
        }
    }

    @Test
    void aBatchGoesToItsPlaceOnce() throws Exception {
        start(IMPORTING, 2);
        var leader = broker(ONE);
        assertEquals(
                new AppendRefusal.UnexpectedOffset(new Offset(10), Offset.ZERO), refusal(append(leader, 10, second())));
        var appended = assertInstanceOf(AppendResult.Appended.class, append(leader, 0, first()));
        assertEquals(10, appended.recordCount());
        var repeated = assertInstanceOf(AppendResult.Repeated.class, append(leader, 0, first()));
        assertEquals(Offset.ZERO, repeated.first().orElseThrow().baseOffset());
        assertEquals(10, repeated.recordCount());
        // In one turn or in several, the same comes to the same.
        var results = List.of(later(leader, 10, second()), later(leader, 10, second()), later(leader, 0, first()));
        assertInstanceOf(AppendResult.Appended.class, results.get(0).get(20, TimeUnit.SECONDS));
        assertInstanceOf(AppendResult.Repeated.class, results.get(1).get(20, TimeUnit.SECONDS));
        assertInstanceOf(AppendResult.Repeated.class, results.get(2).get(20, TimeUnit.SECONDS));

        var conflict = new AppendRefusal.UnexpectedOffset(Offset.ZERO, new Offset(15));
        assertEquals(conflict, refusal(append(leader, 0, ImportedBatches.of(0, 10, NOW, 2, 8))));
        assertEquals(conflict, refusal(append(leader, 0, ImportedBatches.of(0, 15, NOW, 2, 7))));
        awaitSameLogs(ALL, 15);
    }

    @Test
    void theNextLeaderGoesOnWhereTheFormerWas() throws Exception {
        start(IMPORTING, 2);
        append(broker(ONE), 0, first());
        append(broker(ONE), 10, second());
        awaitSameLogs(ALL, 15);
        reachable.remove(ONE);
        controller().elect(TWO);
        await(() -> broker(TWO).view(ID).orElseThrow() instanceof PartitionView.Leading);
        assertInstanceOf(AppendResult.Repeated.class, append(broker(TWO), 10, second()));
        assertInstanceOf(
                AppendResult.Appended.class, append(broker(TWO), 15, ImportedBatches.of(15, 2_000_000_015, NOW, 16)));
        controller().unfence();
        await(() -> highWatermark(ONE) == 2_000_000_015);
    }

    /// Also where the topic is only compacted, later.
    @Test
    void aCopyBeginsWhereItsOriginalDoes() throws Exception {
        start(
                LogConfig.builder()
                        .importing(true)
                        .compacted(true)
                        .deleting(false)
                        .build(),
                2);
        var start = 5_000_000_000L;
        for (var base = 0L; base < start; ) {
            var end = Math.min(start, base + Integer.MAX_VALUE);
            assertInstanceOf(AppendResult.Appended.class, append(broker(ONE), base, ImportedBatches.of(base, end, 0)));
            base = end;
        }
        assertEquals(
                new DeletionResult.Begins(new Offset(start)),
                broker(ONE).deleteRecords(ID, Optional.of(new Offset(start))).get(20, TimeUnit.SECONDS));
        append(broker(ONE), start, ImportedBatches.of(start, start + 10, NOW, start + 3));
        for (var replica : List.of(TWO, THREE)) {
            await(() -> highWatermark(replica) == start + 10
                    && broker(replica).view(ID).orElseThrow() instanceof PartitionView.Following(var _, var _, var log)
                    && log.logStartOffset().value() == start);
        }
    }
}
