package io.weirlog.deploy.room;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.memory.Holder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Compares the estimates of a node's account with the heap that survives a full collection. It prints the figures of
/// the page on sizing.
@Tag("long")
@Timeout(1800)
@EnabledOnOs(value = OS.LINUX, disabledReason = "it needs thousands of open files")
class HeapEstimatesTest {
    private static final long SAMPLE_BYTES = 6 << 20;

    @TempDir
    private Path folder;

    @Test
    void noHolderTakesMuchMoreThanItsEstimate() throws Exception {
        var tooLow = new ArrayList<Filling>();
        try (var node = new SmallNode(folder, 512)) {
            node.start(List.of());
            try (var clients = new Clients(node)) {
                System.out.printf(
                        "at first: %d KiB live, %d KiB charged%n", node.liveBytes() >> 10, node.chargedBytes() >> 10);
                for (var filling : Filling.values()) {
                    assertEquals(Optional.empty(), clients.add(filling, warmUpBytes(filling)));
                    long charged = node.chargedBytes();
                    long live = node.liveBytes();
                    assertEquals(Optional.empty(), clients.add(filling, SAMPLE_BYTES));
                    long moreCharged = node.chargedBytes() - charged;
                    long moreLive = node.liveBytes() - live;
                    long units = (long) filling.stepsFor(SAMPLE_BYTES) * filling.unitsPerStep;
                    System.out.printf(
                            "%s: each of %d takes %d bytes, and is charged %d%n",
                            filling, units, moreLive / units, moreCharged / units);
                    if (moreLive > moreCharged * 1.1) {
                        tooLow.add(filling);
                    }
                }
            }
        }
        assertEquals(List.of(), tooLow);
    }

    /// The first sample fills the pools of mapped indexes and of open files, which are bounded in a small heap.
    @Test
    void segmentsFromBeforeTheStartStayWithinTheirEstimateOnceTheyAreRead() throws Exception {
        try (var node = new SmallNode(folder, 128)) {
            node.start(List.of());
            try (var clients = new Clients(node)) {
                var first = restartAndRead(node, clients, SAMPLE_BYTES);
                var second = restartAndRead(node, clients, 3 * SAMPLE_BYTES);
                long units = (long) Filling.SEGMENTS.stepsFor(3 * SAMPLE_BYTES) * Filling.SEGMENTS.unitsPerStep;
                long live = (second.liveBytes() - first.liveBytes()) / units;
                long charged = (second.chargedBytes() - first.chargedBytes()) / units;
                System.out.printf(
                        "read SEGMENTS: each of %d takes %d bytes, and is charged %d%n", units, live, charged);
                assertTrue(live <= charged * 1.1);
            }
        }
    }

    private record Measured(long liveBytes, long chargedBytes) {}

    private static Measured restartAndRead(SmallNode node, Clients clients, long addedBytes) throws Exception {
        assertEquals(Optional.empty(), clients.add(Filling.SEGMENTS, addedBytes));
        node.stop();
        node.start(List.of());
        clients.reconnect();
        clients.written.assertStored(clients.socket());
        await("the readers are closed", () -> node.charges().getOrDefault(Holder.CACHES, 0L) < node.heapBytes / 128);
        return new Measured(node.liveBytes(), node.chargedBytes());
    }

    /// The first use of each kind loads classes, and creates internal topics. Some also fill a small pool that the
    /// account omits: the metrics of 1,000 topics, and the copies of the newest writes.
    private static long warmUpBytes(Filling filling) {
        return switch (filling) {
            case TOPICS, PRODUCERS -> 2 * SAMPLE_BYTES;
            case TRANSACTIONAL_IDS -> SAMPLE_BYTES;
            case PARTITIONS, SEGMENTS, OFFSETS, QUEUES, SCHEMAS, CONNECTIONS, FETCH_SESSIONS -> 1;
        };
    }
}
