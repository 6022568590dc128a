package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.BatchCheckResult;
import io.weirlog.log.BatchLimits;
import io.weirlog.log.TimestampBounds;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.partition.BatchChecks.Shortage;
import io.weirlog.server.request.RequestMemory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BatchChecksTest {
    private static final int MIB = 1 << 20;
    private static final int UNPACKED_BYTES = 20 * MIB;
    private static final BatchLimits LIMITS = new BatchLimits(2 * MIB, 64 * MIB, false);
    private static final TimestampBounds ANY_TIME = new TimestampBounds(0, Long.MAX_VALUE, Long.MAX_VALUE);

    /// A thousand times smaller than its records.
    private static ByteBuffer batch() {
        var builder = new RecordBatchBuilder(Compression.ZSTD, 1024);
        for (int i = 0; i < UNPACKED_BYTES / MIB; i++) {
            builder.append(1_000, null, new byte[MIB], List.of());
        }
        return builder.build();
    }

    @Test
    void whatItTakesToUnpackIsGivenBack() {
        var memory = new RequestMemory(100 * MIB, 100 * MIB);
        var checks = new BatchChecks(HeapAccount.unlimited(), memory);
        var verdict = check(checks, batch(), LIMITS, Shortage.REFUSE).orElseThrow();
        assertInstanceOf(BatchCheckResult.Valid.class, verdict);
        var tooSmall = new BatchLimits(2 * MIB, UNPACKED_BYTES - 1, false);
        var refused = check(checks, batch(), tooSmall, Shortage.REFUSE).orElseThrow();
        assertEquals(
                BatchCheckResult.Reason.DECOMPRESSED_TOO_LARGE,
                assertInstanceOf(BatchCheckResult.Invalid.class, refused).reason());
        assertEquals(0, memory.bytesInUse());
    }

    @Test
    void aFullNodePutsOffABatchThatCannotFitAndChecksOthers() {
        var account = new HeapAccount(128 * MIB, 1_000, Runnable::run);
        var checks = new BatchChecks(account, new RequestMemory(100 * MIB, 100 * MIB));
        var usual = new RecordBatchBuilder(Compression.ZSTD, 1024);
        usual.append(1_000, null, new byte[2 * MIB], List.of());
        account.heap().charge(Holder.REPLICAS, account.heap().room());
        assertEquals(Optional.empty(), check(checks, batch(), LIMITS, Shortage.REFUSE));
        assertInstanceOf(
                BatchCheckResult.Valid.class,
                check(checks, usual.build(), LIMITS, Shortage.REFUSE).orElseThrow());
        account.heap().release(Holder.REPLICAS, account.heap().room());
        assertInstanceOf(
                BatchCheckResult.Valid.class,
                check(checks, batch(), LIMITS, Shortage.REFUSE).orElseThrow());
    }

    /// There is never enough for it, and yet it gets through: alone.
    @Test
    @Tag("slow")
    void aBatchThatIsLargerThanAllMemoryIsTakenByItself() {
        var memory = new RequestMemory(4 * MIB, 4 * MIB);
        var checks = new BatchChecks(HeapAccount.unlimited(), memory);
        var batch = batch();
        for (int round = 0; round < 5; round++) {
            var all = List.of(1, 2, 3, 4).stream()
                    .map(_ -> CompletableFuture.supplyAsync(
                            () -> check(checks, batch.duplicate(), LIMITS, Shortage.REFUSE)))
                    .toList();
            var verdicts = all.stream().map(CompletableFuture::join).toList();
            assertTrue(verdicts.stream().anyMatch(Optional::isPresent), "nobody got through");
            assertTrue(verdicts.stream().flatMap(Optional::stream).allMatch(BatchCheckResult.Valid.class::isInstance));
        }
        assertEquals(0, memory.bytesInUse());
    }

    /// While another one is unpacked that needs more than there is.
    @Test
    void aUsualBatchMayExceedTheMemory() throws Exception {
        var memory = new RequestMemory(4 * MIB, 4 * MIB);
        memory.take(Optional.empty(), 4 * MIB);
        var checks = new BatchChecks(HeapAccount.unlimited(), memory);
        var builder = new RecordBatchBuilder(Compression.ZSTD, 1024);
        builder.append(1_000, null, new byte[1_000], List.of());
        var usual = builder.build();
        var large = batch();
        var stop = new AtomicBoolean();
        var other = CompletableFuture.runAsync(() -> {
            while (!stop.get()) {
                assertTrue(check(checks, large.duplicate(), LIMITS, Shortage.REFUSE)
                        .isPresent());
            }
        });
        for (int round = 0; round < 1_000; round++) {
            assertInstanceOf(
                    BatchCheckResult.Valid.class,
                    check(checks, usual, LIMITS, Shortage.EXCEED).orElseThrow());
        }
        stop.set(true);
        other.get(1, TimeUnit.MINUTES);
        assertEquals(4 * MIB, memory.bytesInUse());
    }

    private static Optional<BatchCheckResult> check(
            BatchChecks checks, ByteBuffer batch, BatchLimits limits, Shortage shortage) {
        return checks.check(Optional.empty(), batch, limits, ANY_TIME, shortage, Optional.empty());
    }
}
