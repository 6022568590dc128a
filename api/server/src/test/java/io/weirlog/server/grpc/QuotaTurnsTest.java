package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ReadTurns;
import io.weirlog.server.request.Throttle.Use;
import io.weirlog.server.request.Turn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class QuotaTurnsTest {
    private static final QuotaKey WRITTEN = QuotaKey.BYTES_WRITTEN_PER_SECOND;
    private static final QuotaKey REQUESTS = QuotaKey.REQUESTS_PER_SECOND;
    private static final ClientIdentity ANN = user("ann");

    @AutoClose
    private final ManualQuotas manual = new ManualQuotas();

    private final ManualTimer timer = manual.timer;

    private static ClientIdentity user(String name) {
        return ClientIdentity.at("client", Optional.empty()).provedToBe(name);
    }

    private Turn write(ClientIdentity client, long bytes) {
        return manual.quotas.take(client, List.of(new Use(REQUESTS, 1), new Use(WRITTEN, bytes)));
    }

    /// Sends its next request a moment after the last one was served.
    private final class Writer {
        private final int bytes;
        private long served;

        Writer(int bytes) {
            this.bytes = bytes;
            send();
        }

        private void send() {
            var _ = write(ANN, bytes).granted().thenRun(() -> {
                served++;
                var _ = manual.streams.later(this::send, 1);
            });
        }
    }

    private List<Writer> writers(int count, int bytes) {
        return Stream.generate(() -> new Writer(bytes)).limit(count).toList();
    }

    private static long bytes(List<Writer> writers) {
        return writers.stream()
                .mapToLong(writer -> writer.served * writer.bytes)
                .sum();
    }

    @Test
    void parallelRequestsUseTheRateItsBurstAndOneRequestMore() throws Exception {
        manual.limit(WRITTEN, 100_000);
        var writers = writers(200, 200_000);
        for (int second = 1; second <= 10; second++) {
            timer.pass(Duration.ofSeconds(1));
            assertEquals((second + 1) * 100_000 + 100_000, (double) bytes(writers), 100_000, "second " + second);
        }
    }

    @Test
    void aThousandWritersKeepToEachTenSecondsAndTakeTurns() throws Exception {
        manual.limit(WRITTEN, 10e6);
        var writers = writers(1_000, 100_000);
        timer.pass(Duration.ofSeconds(10));
        assertEquals(1, bytes(writers) / 110e6, 0.01);
        var before = bytes(writers);
        timer.pass(Duration.ofSeconds(10));
        assertEquals(1, (bytes(writers) - before) / 100e6, 0.01);
        assertTrue(writers.stream().allMatch(writer -> writer.served == 2 || writer.served == 3));
    }

    @Test
    void theTighterOfTwoQuotasDecides() throws Exception {
        manual.limit(WRITTEN, 100_000, REQUESTS, 50);
        var small = writers(200, 100);
        timer.pass(Duration.ofSeconds(10));
        assertEquals(550, bytes(small) / 100.0, 2);
        manual.limit(WRITTEN, 1_000, REQUESTS, 50);
        var before = bytes(small);
        timer.pass(Duration.ofSeconds(10));
        assertEquals(11_000, (double) bytes(small) - before, 200);
    }

    @Test
    void aWithdrawnTurnCostsNothingAndLeavesNothing() throws Exception {
        manual.limit(WRITTEN, 1_000);
        assertTrue(write(ANN, 3_000).isGranted());
        var withdrawn = write(ANN, 50_000);
        var last = write(ANN, 1);
        assertEquals(Duration.ofSeconds(52), last.expectedWait());
        assertTrue(withdrawn.withdraw());
        timer.pass(Duration.ofSeconds(2));
        assertTrue(last.isGranted());
        timer.pass(OpenStreams.HEARTBEAT_INTERVAL);
        assertEquals(0, timer.size());
    }

    /// A stream pays for an estimate before it knows the size of its batch.
    @Test
    void aRefundLetsTheNextOneGoOn() {
        manual.limit(WRITTEN, 1_000);
        write(ANN, 60_000);
        var next = write(ANN, 1);
        manual.quotas.adjust(ANN, WRITTEN, -59_900);
        assertTrue(next.isGranted());
    }

    @Test
    void aChangedQuotaAppliesToThoseWhoWait() {
        manual.limit(WRITTEN, 10);
        write(ANN, 20_000);
        var waiting = List.of(write(ANN, 20_000), write(ANN, 20_000));
        manual.limit(WRITTEN, 10_000);
        assertEquals(List.of(true, false), waiting.stream().map(Turn::isGranted).toList());
        manual.removeLimits();
        assertTrue(waiting.getLast().isGranted());
    }

    @Test
    void aUserLeavesWaitingMemoryToOthersAndGivesItBack() {
        manual.limit(WRITTEN, 10);
        var bob = user("bob");
        List.of(ANN, bob).forEach(client -> write(client, 20_000));
        var first = write(ANN, 1);
        assertTrue(first.memory().add(ManualQuotas.MEMORY_BYTES / 4 * 3));
        var second = write(ANN, 1);
        assertFalse(second.memory().add(1));
        assertTrue(write(bob, 1).memory().add(ManualQuotas.MEMORY_BYTES / 8));
        first.withdraw();
        assertTrue(second.memory().add(ManualQuotas.MEMORY_BYTES / 2));
    }

    /// One append wakes them all, and none of them had a debt when it began to wait.
    @Test
    void fetchesThatFindRecordsAtOnceTakeTurnsAndPayOnce() throws Exception {
        manual.limit(QuotaKey.BYTES_READ_PER_SECOND, 100_000);
        var fetches = Stream.generate(() -> new ReadTurns(manual.quotas, ANN))
                .limit(200)
                .toList();
        var turns = fetches.stream().map(fetch -> fetch.take(10_000)).toList();
        timer.pass(Duration.ofSeconds(10));
        assertEquals(110, (double) turns.stream().filter(Turn::isGranted).count(), 1);
        assertEquals(10_000, fetches.getFirst().bytesMax());
        assertTrue(fetches.getFirst().take(10_001).isGranted());
        assertFalse(fetches.get(1).take(50_000).isGranted());
    }
}
