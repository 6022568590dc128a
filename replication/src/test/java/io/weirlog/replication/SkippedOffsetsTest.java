package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.ReadResult;
import io.weirlog.log.RepairAnswer;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.append.InTransaction;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.wire.Payload;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Repairs after broker 2 alone has given up its first batches. Broker 3 asks it first.
class SkippedOffsetsTest extends DamagedReplicas {
    private void skipAtSecondBroker(boolean compacted) throws Exception {
        write(LogConfig.builder().segmentBytes(900).compacted(compacted).build());
        skipAtSecondBroker(2);
    }

    private void skipAtSecondBroker(int batches) throws Exception {
        var connected = transport(TWO).repairs;
        transport(TWO).repairs = (_, _) -> new RepairAnswer.Unavailable();
        for (var batch = 0; batch < batches; batch++) {
            flip(TWO, OLD, batch, batchBytes - 5);
        }
        report(TWO, OLD);
        await(() -> !broker(TWO).repairs().skipLost(ID, OffsetRange.of(0, END)).isEmpty());
        awaitRepaired(TWO, 1);
        transport(TWO).repairs = connected;
    }

    private void damageAndRepairThirdBroker() throws Exception {
        flip(THREE, OLD, 0, batchBytes - 5);
        flip(THREE, OLD, 1, batchBytes - 5);
        report(THREE, OLD);
        awaitRepaired(THREE, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairPrefersTheReplicaThatHasTheRecords(boolean compacted) throws Exception {
        skipAtSecondBroker(compacted);

        damageAndRepairThirdBroker();

        assertArrayEquals(segment(ONE), segment(THREE));
    }

    @Test
    @Tag("slow")
    void aDamagedReplicaSuppliesTheRestOfTheSkippedRecords() throws Exception {
        skipAtSecondBroker(false);
        transport(ONE).repairs = (_, _) -> new RepairAnswer.Unavailable();
        flip(ONE, OLD, 0, batchBytes - 5);

        damageAndRepairThirdBroker();

        assertEquals(BatchFormat.HEADER_BYTES + 2 * batchBytes, segment(THREE).length);
    }

    @Test
    @Tag("slow")
    void aDamagedEmptyBatchIsRepairedWithAnEmptyOne() throws Exception {
        skipAtSecondBroker(false);
        transport(THREE).repairs = (_, request) -> transport(ONE).repairs.apply(TWO, request);
        damageAndRepairThirdBroker();
        flip(TWO, OLD, 0, BatchFormat.CRC_AT);

        report(TWO, OLD);

        awaitRepaired(TWO, 2);
        assertArrayEquals(segment(THREE), segment(TWO));
    }

    @Test
    @Tag("slow")
    void aCopyOfTheGapRegainsNoAbortedRecords() throws Exception {
        writeAbortedRecord();
        skipAtSecondBroker(1);
        stop(THREE);
        Files.move(file(THREE, OLD).getParent(), folder.resolve("gone"));
        start(THREE);
        controller().restartWith(List.of(TWO, ONE));
        await(() -> highWatermark(THREE) == 2);
        flip(THREE, OLD, 0, BatchFormat.CRC_AT);

        report(THREE, OLD);

        awaitRepaired(THREE, 1);
        var log = ((PartitionView.Following) broker(THREE).view(ID).orElseThrow()).log();
        var read = log.readCommitted(Offset.ZERO, 1000, new Offset(2));
        ((ReadResult.Slice) read.result()).slice().close();
        assertEquals(List.of(), read.aborted(), "the copy has never seen the transaction");
        assertArrayEquals(segment(TWO), segment(THREE));
    }

    private void writeAbortedRecord() throws Exception {
        lagMax = Duration.ofSeconds(30);
        start(LogConfig.defaults(), 1);
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(System.currentTimeMillis(), null, new byte[10], List.of());
        builder.producer(7, (short) 0, 0);
        builder.transactional();
        var deadline = System.nanoTime() + lagMax.toNanos();
        var result = new CompletableFuture<AppendResult>();
        var part = new InTransaction.Part(() -> CompletableFuture.completedFuture(Optional.empty()));
        var command = new AppendCommand(
                Payload.of(builder.build()),
                1,
                Acks.ALL,
                Optional.empty(),
                Optional.empty(),
                false,
                deadline,
                result::complete,
                Optional.of(part),
                false,
                Optional::empty);
        broker(ONE).append(ID, command);
        result.get();
        batchBytes = segment(ONE).length;
        var marker = new TransactionMarker(7, (short) 0, TransactionMarker.Outcome.ABORT, 0);
        broker(ONE).appendMarker(ID, marker, false, deadline).get();
        awaitSameLogs(ALL, 2);
    }

    @Test
    @Tag("slow")
    void skippedOffsetsWaitForNoAbsentReplica() throws Exception {
        skipAtSecondBroker(false);
        var connected = transport(THREE).repairs;
        transport(THREE).repairs = (replica, request) ->
                replica.equals(ONE) ? new RepairAnswer.Unavailable() : connected.apply(replica, request);

        damageAndRepairThirdBroker();

        assertArrayEquals(segment(TWO), segment(THREE));
    }
}
