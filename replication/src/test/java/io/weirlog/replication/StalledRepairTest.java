package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.replication.execution.ReplicationClock;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The repair of broker 3 makes no progress (L3).
@Tag("slow")
class StalledRepairTest extends DamagedReplicas {
    private final SteppedClock clock = new SteppedClock();

    @Override
    ReplicationClock clock(BrokerId broker) {
        return broker.equals(THREE) ? clock : ReplicationClock.SYSTEM;
    }

    private void awaitWithoutPauses(BooleanSupplier condition) {
        await(() -> {
            clock.step(Duration.ofSeconds(15));
            return condition.getAsBoolean();
        });
    }

    /// Broker 3 cannot open its log. A stalled repair cannot store the batches that it fetches.
    private void restartBeyondRepair(String cause) throws IOException {
        stop(THREE);
        forceScan(THREE);
        flip(THREE, ACTIVE, 0, batchBytes - 5);
        start(THREE);
        var answering = transport(THREE).repairs;
        switch (cause) {
            case "first segment" -> Files.delete(file(THREE, OLD));
            case "epochs" -> Files.delete(file(THREE, OLD).resolveSibling("leader-epoch-checkpoint"));
            case "declined" ->
                transport(THREE).repairs = (replica, request) ->
                        request.range().to().value() <= END
                                ? new RepairAnswer.Declined()
                                : answering.apply(replica, request);
            default -> disk.fail(file(THREE, ACTIVE).resolveSibling("partition.metadata.cleaned"));
        }
        controller().restartWith(List.of(ONE, TWO));
    }

    /// Lets seven rounds ask both suppliers in vain. The pause after the last one takes 15 seconds.
    private void failUntilTheLongestPause() {
        var requests = new AtomicInteger();
        transport(THREE).repairs = (_, _) -> {
            requests.incrementAndGet();
            return new RepairAnswer.Unavailable();
        };
        await(() -> {
            if (requests.get() <= 12) {
                clock.step(Duration.ofSeconds(15));
            }
            return requests.get() >= 14;
        });
    }

    private void awaitRepairWithinThePause() {
        var startNanos = clock.nanoTime();
        awaitRepaired(THREE, 1);
        var took = Duration.ofNanos(clock.nanoTime() - startNanos);
        assertTrue(took.toSeconds() < 10, "the repair took " + took);
    }

    @Test
    void aChangeOfTheMetadataEndsThePause() throws Exception {
        write();
        var answering = transport(THREE).repairs;
        transport(THREE).repairs = (_, _) -> new RepairAnswer.Unavailable();
        flip(THREE, OLD, 1, batchBytes - 5);
        report(THREE, OLD);
        failUntilTheLongestPause();

        transport(THREE).repairs = answering;
        controller().restartWith(ALL);

        awaitRepairWithinThePause();
    }

    @Test
    void theDamageBeforeACutIsRepairedWithoutAPause() throws Exception {
        write();
        stop(THREE);
        forceScan(THREE);
        flip(THREE, ACTIVE, 0, batchBytes - 5);
        flip(THREE, ACTIVE, 1, batchBytes - 5);
        start(THREE);
        var answering = transport(THREE).repairs;
        transport(THREE).repairs = (_, _) -> new RepairAnswer.Unavailable();
        controller().restartWith(List.of(ONE, TWO));
        failUntilTheLongestPause();

        var supplied = OffsetRange.of(ACTIVE, ACTIVE + 2);
        transport(THREE).repairs = (replica, request) ->
                supplied.contains(request.range().from())
                        ? answering.apply(replica, new RepairRequest(supplied, request.epoch(), request.mayBeCleaned()))
                        : new RepairAnswer.Absent();
        await(() -> {
            var hasAsked = broker(THREE).replicationStats().repairBytes() > 0;
            clock.step(Duration.ofSeconds(hasAsked ? 0 : 15));
            return hasAsked;
        });

        awaitRepairWithinThePause();
        assertTrue(Files.exists(folder.resolve(THREE + "/cut.stray")));
        awaitSameLogs(ALL, END);
    }

    private boolean isReplaced() {
        return Files.exists(folder.resolve(THREE + "/orders-0.stray"));
    }

    /// Only broker 3 has the offsets 8 and 9, and the others have not noticed their damage.
    @ParameterizedTest
    @ValueSource(strings = {"stalled", "declined", "first segment", "epochs"})
    void aClosedLogIsReplacedOnceItsLeaderHasItsLastGoodCopy(String cause) throws Exception {
        write();
        var middle = Files.readAllBytes(file(ONE, 6));
        flip(ONE, 6, 1, batchBytes - 5);
        flip(TWO, 6, 1, batchBytes - 5);
        restartBeyondRepair(cause);

        awaitWithoutPauses(this::isReplaced);

        assertArrayEquals(middle, Files.readAllBytes(file(ONE, 6)));
        awaitRepaired(TWO, 1);
        awaitSameLogs(ALL, END);
        assertArrayEquals(middle, Files.readAllBytes(file(THREE, 6)));
    }

    @Test
    void frequentChangesDoNotReplaceALogSooner() throws Exception {
        write();
        restartBeyondRepair("stalled");
        var answering = transport(THREE).repairs;
        var rounds = new AtomicInteger();
        var hasChecked = new AtomicBoolean();
        transport(THREE).repairs = (replica, request) -> {
            // Only the check before a replacement asks for the sound segments.
            if (request.range().from().value() < ACTIVE) {
                hasChecked.set(true);
            } else {
                rounds.incrementAndGet();
            }
            return answering.apply(replica, request);
        };

        for (var change = 0; change < 10; change++) {
            var before = rounds.get();
            controller().restartWith(List.of(ONE, TWO));
            await(() -> rounds.get() > before || hasChecked.get());
            assertFalse(hasChecked.get(), "it gives up after " + rounds + " rounds");
        }

        awaitWithoutPauses(this::isReplaced);
        assertTrue(hasChecked.get());
    }

    @Test
    void aLogThatIsReopenedKeepsItsKnownDamage() throws Exception {
        write();
        var answering = transport(THREE).repairs;
        transport(THREE).repairs = (_, _) -> new RepairAnswer.Unavailable();
        flip(THREE, OLD, 1, batchBytes - 5);
        report(THREE, OLD);
        await(() -> !broker(THREE).repairs().damage(ID).lost().isEmpty());
        disk.fill(folder.resolve(THREE.toString()));
        appended(ONE);
        disk.makeRoom(folder.resolve(THREE.toString()));
        await(() -> highWatermark(THREE) == END + 2);

        transport(THREE).repairs = answering;

        awaitRepaired(THREE, 1);
        awaitSameLogs(ALL, END + 2);
    }
}
