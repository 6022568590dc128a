package io.weirlog.memory;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapAccountTest {
    private static final int MIB = 1 << 20;

    private final HeapAccount account = new HeapAccount(100 * MIB, 1_000, Runnable::run);
    private final Ledger heap = account.heap();
    private final WorkMemory work = account.work();

    private HeapCache<Integer, Integer> cacheOf(int mib) {
        var cache = new HeapCache<Integer, Integer>(account, 32 * MIB, (_, bytes) -> bytes);
        IntStream.range(0, mib).forEach(key -> cache.put(key, MIB));
        return cache;
    }

    @Test
    void growthIsRefusedAtTheRoomAndTheRefusalNamesTheLargestHolder() {
        assertTrue(heap.tryCharge(Holder.PRODUCERS, 80 * MIB));
        assertFalse(heap.tryCharge(Holder.GROUPS, 6 * MIB));
        assertTrue(heap.tryCharge(Holder.GROUPS, 5 * MIB));
        assertTrue(heap.isFull());
        var refusal = heap.refusal(Holder.GROUPS);
        assertTrue(refusal.contains("its producers take 80 of the 85 MiB") && refusal.contains("-Xmx"), refusal);
        heap.release(Holder.PRODUCERS, MIB);
        assertEquals(MIB, heap.free());
        assertEquals(850, account.files().room());
    }

    @Test
    void cachesGiveWayBeforeOtherHoldersAndNeverCauseARefusal() {
        var asked = new ArrayList<Long>();
        var _ = account.whenFull(Holder.PRODUCERS, asked::add);
        var cache = cacheOf(30);
        assertTrue(heap.tryCharge(Holder.GROUPS, 70 * MIB));
        assertTrue(heap.used() <= heap.room());
        assertTrue(cache.size() > 10, "only the missing room is given");
        assertEquals(List.of(), asked);
        heap.charge(Holder.GROUPS, 20 * MIB);
        assertEquals(1, asked.size());
        cache.put(100, 5 * MIB);
        assertNotNull(cache.getIfPresent(100), "a full node keeps the newest entry");
        assertEquals(5 * MIB, heap.used(Holder.CACHES));
    }

    @Test
    void aCacheIsChargedForExactlyItsEntries() {
        var cache = cacheOf(0);
        var random = new Random(1);
        for (int step = 0; step < 2_000; step++) {
            int key = random.nextInt(20);
            int bytes = random.nextInt(8) * 5 * MIB;
            switch (random.nextInt(4)) {
                case 0, 1 -> cache.put(key, bytes);
                case 2 -> cache.invalidateIf(value -> value == bytes);
                default -> cache.invalidate(key);
            }
            long held = IntStream.range(0, 20)
                    .mapToLong(
                            one -> Optional.ofNullable(cache.getIfPresent(one)).orElse(0))
                    .sum();
            assertEquals(held, heap.used(Holder.CACHES));
        }
        cache.close();
        cache.put(0, MIB);
        assertEquals(0, heap.used());
    }

    @Test
    void largeRequestsShareWhatTheStateLeavesAndOneAloneAlwaysRuns() {
        var _ = cacheOf(20);
        heap.charge(Holder.REPLICAS, 50 * MIB);
        try (var _ = work.take(20 * MIB, Duration.ZERO).orElseThrow();
                var _ = work.take(20 * MIB, Duration.ZERO).orElseThrow()) {
            assertEquals(2 * MIB, heap.used(Holder.CACHES));
            assertEquals(Optional.empty(), work.run(2 * MIB, Duration.ofMillis(1), () -> "large"));
            assertEquals(Optional.of("small"), work.run(MIB, Duration.ZERO, () -> "small"));
        }
        assertEquals(Optional.of("alone"), work.run(500 * MIB, Duration.ZERO, () -> "alone"));
        assertEquals(Optional.empty(), work.run(500 * MIB, Duration.ZERO, () -> new long[Integer.MAX_VALUE]));
        assertEquals(0, work.bytesInUse());
    }

    @Test
    void laterRequestsPassAWaitingOneOnlyIfTheyCannotDelayIt() throws Exception {
        var waiter = new FutureTask<>(() -> work.run(500 * MIB, Duration.ofMinutes(1), () -> "done"));
        var earlier = work.take(20 * MIB, Duration.ZERO).orElseThrow();
        var thread = Thread.ofPlatform().start(waiter);
        await(() -> thread.getState() == Thread.State.TIMED_WAITING);
        try (var _ = work.take(10 * MIB, Duration.ofMillis(1)).orElseThrow()) {
            assertEquals(Optional.empty(), work.run(10 * MIB, Duration.ofMillis(1), () -> "patient"));
            assertEquals(Optional.empty(), work.run(10 * MIB, Duration.ZERO, () -> "impatient"));
            earlier.close();
            assertEquals(Optional.of("done"), waiter.get());
        }
        assertEquals(0, work.bytesInUse());
    }

    @Test
    void aLeaseEndsIfACacheFailsToGiveWay() {
        heap.charge(Holder.CACHES, 80 * MIB);
        var _ = account.whenFull(Holder.CACHES, _ -> {
            throw new IllegalStateException("injected");
        });
        assertThrows(IllegalStateException.class, () -> work.take(20 * MIB, Duration.ZERO));
        assertEquals(0, work.bytesInUse());
    }

    @Test
    void aFullNodeKeepsNoVeryLargeEntry() {
        var cache = cacheOf(0);
        assertTrue(cache.hasRoomFor(12 * MIB));
        cache.put(0, 12 * MIB);
        heap.charge(Holder.GROUPS, 85 * MIB);
        assertEquals(0, heap.used(Holder.CACHES));
        assertFalse(cache.hasRoomFor(12 * MIB));
    }

    @Test
    void anUnusedCacheGivesWayToAGrowingOne() {
        heap.charge(Holder.GROUPS, 55 * MIB);
        var _ = cacheOf(30);
        assertEquals(20, cacheOf(20).size());
        assertTrue(heap.used() <= heap.room());
    }

    @Test
    void replicasThatTakeTurnsAtTheFilesCountAsIfAllWereOpen() {
        var files = account.files();
        files.charge(Holder.REPLICAS, 100);
        files.charge(Holder.CONNECTIONS, 150);
        files.replicasNeed(700);
        assertEquals(1.0, files.use().ratio());
        assertEquals(Holder.REPLICAS, files.use().holder());
        assertTrue(files.use().advice().contains("its replicas need 700 of the 850 files"), files.use()::advice);
        assertEquals(600, files.free());
    }

    @Test
    void aHoldersOwnLimitCanBeNearlyFullInAnEmptyHeap() {
        try (var _ = account.reportOwnLimit(Holder.GROUPS, () -> new HeapAccount.OwnLimit(95, 100, "some.key"))) {
            var full = account.uses().stream()
                    .filter(HeapAccount.Use::isNearlyFull)
                    .toList();
            assertEquals(
                    List.of(Holder.GROUPS),
                    full.stream().map(HeapAccount.Use::holder).toList());
            assertTrue(full.getFirst().advice().endsWith("raise some.key"), full::toString);
        }
        assertFalse(account.uses().stream().anyMatch(HeapAccount.Use::isNearlyFull));
    }
}
