package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.common.Durability;
import io.weirlog.log.LogConfig;
import io.weirlog.log.RepairAnswer;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With `durability=page-cache`, a power failure can leave a batch that is one bit away from its CRC (L2, L3).
@Tag("slow")
class TornEndTest extends DamagedReplicas {
    private final AtomicInteger requests = new AtomicInteger();

    /// Only the first broker returns, and the others answer that they lack the batch.
    private void tear(int batch, boolean wasSynced) throws Exception {
        write(LogConfig.builder().durability(Durability.PAGE_CACHE).build());
        batchBytes = segment(ONE).length / (END / 2);
        ALL.forEach(this::stop);
        forceScan(ONE);
        if (!wasSynced) {
            Files.delete(file(ONE, OLD).resolveSibling("synced-offset"));
        }
        flip(ONE, OLD, batch, batchBytes - 1);
        withoutController.addAll(List.of(TWO, THREE));
        startAmongShorterLogs();
    }

    private void startAmongShorterLogs() throws Exception {
        start(ONE);
        transport(ONE).repairs = (_, _) -> {
            requests.incrementAndGet();
            return new RepairAnswer.Absent();
        };
    }

    private void awaitOpenWithEnd(long end) {
        await(() -> broker(ONE).hosted().soundLog(ID).isPresent());
        assertEquals(
                end,
                broker(ONE).hosted().soundLog(ID).orElseThrow().logEndOffset().value());
    }

    @Test
    void theLogIsKeptAsideAndCutOnceAllReplicasLackTheBatch() throws Exception {
        tear(5, false);
        var torn = segment(ONE);
        transport(ONE).repairs = (_, _) -> new RepairAnswer.Unavailable();
        controller().restartWith(List.of());
        await(() -> broker(ONE).repairs().damage(ID).unanswered().size() == 2);
        stop(ONE);
        assertArrayEquals(torn, segment(ONE));

        startAmongShorterLogs();
        controller().publish();

        awaitOpenWithEnd(10);
        var kept = folder.resolve("1/cut.stray/unsure_" + ID.topicId().value() + "_0_10_16/orders-0");
        assertArrayEquals(torn, Files.readAllBytes(kept.resolve(file(ONE, OLD).getFileName())));
    }

    @Test
    void aCompleteReplicaThatMayLoseRecordsCutsItsLastBatch() throws Exception {
        tear(7, false);

        controller().restartWith(List.of(ONE));
        controller().allowUncleanElections();

        awaitOpenWithEnd(14);
    }

    @ParameterizedTest
    @CsvSource({"7, true, false, true", "5, false, true, true", "7, false, true, false"})
    void otherDamageWaitsForAnOperator(int batch, boolean wasSynced, boolean isComplete, boolean allowsLoss)
            throws Exception {
        tear(batch, wasSynced);
        var torn = segment(ONE);

        controller().restartWith(isComplete ? List.of(ONE) : List.of());
        if (allowsLoss) {
            controller().allowUncleanElections();
        }

        // Each round asks both other replicas, so two rounds have ended.
        await(() -> requests.get() > 4);
        assertArrayEquals(torn, segment(ONE));
        assertFalse(Files.exists(folder.resolve("1/cut.stray")));
    }
}
