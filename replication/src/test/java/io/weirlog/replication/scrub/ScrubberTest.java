package io.weirlog.replication.scrub;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LonePartition.ID;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.LonePartition;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.directory.ForwardingStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubberTest {
    /// One batch of two records in each segment.
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(400).build();
    private static final OptionalLong FAST = OptionalLong.of(1 << 30);
    private static final ScrubConfig HOURLY = new ScrubConfig(FAST, Duration.ofHours(1));
    private static final ScrubConfig OFF = new ScrubConfig(OptionalLong.empty(), Duration.ofHours(1));

    private final Path folder;
    /// The segments that the scrubber has read.
    private final List<Path> read = new CopyOnWriteArrayList<>();
    private final Semaphore gate = new Semaphore(1);
    private final Storage storage = new ForwardingStorage(new FileStorage()) {
        @Override
        public void readUncached(Path file, long position, ByteBuffer target) throws IOException {
            gate.acquireUninterruptibly();
            gate.release();
            if (file.toString().endsWith(".log")) {
                read.add(file);
            }
            super.readUncached(file, position, target);
        }
    };

    @AutoClose
    private final LonePartition broker;

    ScrubberTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        broker = new LonePartition(folder, storage);
        broker.host(CONFIG);
        for (var i = 0; i < 3; i++) {
            broker.append();
        }
    }

    private Path file(long baseOffset, String suffix) {
        return folder.resolve("orders-0/%020d.%s".formatted(baseOffset, suffix));
    }

    private static void flipLastBit(Path file) throws IOException {
        flipBit(file, Math.toIntExact(Files.size(file) - 1));
    }

    private static void flipBit(Path file, int position) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[position] ^= 1;
        Files.write(file, bytes);
    }

    private void start(ScrubConfig config) {
        broker.partitions().scrubber().start(config);
        broker.partitions().recovered();
    }

    private void restart(ScrubConfig config) throws Exception {
        broker.restart();
        broker.host(CONFIG);
        start(config);
    }

    private ScrubStats stats() {
        return broker.partitions().scrubber().stats(folder);
    }

    private void awaitPass() throws Exception {
        await(() -> stats().completedMillis().isPresent());
    }

    private RequestedScrub.Progress request(UUID id, Integer... partitions) {
        return broker.partitions().scrubber().request(id, ID.topicId(), List.of(partitions));
    }

    private RequestedScrub.Progress scrub(UUID id, Integer... partitions) throws Exception {
        await(() -> request(id, partitions).replicasLeft() == 0);
        return request(id, partitions);
    }

    @Test
    void aScrubberThatWasOffCanBeSwitchedOn() throws Exception {
        start(OFF);
        broker.partitions().scrubber().reconfigure(HOURLY);
        awaitPass();
        assertEquals(3, read.size());
    }

    @Test
    void aPassReadsClosedAndActiveSegmentsOnceAndIsRemembered() throws Exception {
        start(HOURLY);
        awaitPass();
        var completed = stats().completedMillis();
        restart(HOURLY);
        awaitPass();
        assertEquals(completed, stats().completedMillis());
        assertEquals(List.of(file(0, "log"), file(2, "log"), file(4, "log")), read);
    }

    private void crashWithDamageBeforeARecoveryPoint() throws Exception {
        broker.append();
        var damagedAt = Math.toIntExact(Files.size(file(6, "log")) - 1);
        // Recovery validates a point's last batch, so a small one follows the damaged one.
        var small = new RecordBatchBuilder(Compression.NONE, 128);
        small.append(System.currentTimeMillis(), null, new byte[1], List.of());
        broker.append(small, Acks.ALL, Optional.empty(), 20_000).get();
        broker.close();
        Files.delete(folder.resolve("orders-0/clean-shutdown"));
        flipBit(file(6, "log"), damagedAt);
    }

    @Test
    void theSkippedSegmentOfALogThatOpensLateIsReadToo() throws Exception {
        crashWithDamageBeforeARecoveryPoint();
        broker.restart();
        start(OFF);
        broker.host(CONFIG);
        await(() -> stats().damagedSegments() == 1);
    }

    @Test
    void theSegmentThatRecoverySkippedIsReadAlsoWithoutPasses() throws Exception {
        crashWithDamageBeforeARecoveryPoint();
        restart(OFF);
        await(() -> stats().damagedSegments() == 1);
        assertEquals(file(6, "log"), read.getFirst());
    }

    @Test
    void aLaterPassFindsNewDamage() throws Exception {
        start(new ScrubConfig(FAST, Duration.ofMillis(10)));
        awaitPass();
        assertEquals(0, stats().damagedSegments());
        gate.acquire();
        flipLastBit(file(4, "log"));
        gate.release();
        await(() -> stats().damagedSegments() > 0);
    }

    /// At this rate the scrubber pauses for minutes after each segment.
    @Test
    void theRateIsBoundedAndAPassContinuesAfterARestart() throws Exception {
        start(new ScrubConfig(OptionalLong.of(1024), Duration.ofHours(1)));
        await(() -> stats().readBytes() > 0);
        restart(HOURLY);
        awaitPass();
        assertEquals(List.of(file(0, "log"), file(2, "log"), file(4, "log")), read);
    }

    @Test
    void aDamagedIndexIsRebuilt() throws Exception {
        broker.close();
        var index = file(0, "timeindex");
        var whole = Files.readAllBytes(index);
        flipLastBit(index);
        restart(HOURLY);
        await(() -> {
            try {
                return Arrays.equals(whole, Files.readAllBytes(index));
            } catch (NoSuchFileException e) {
                return false;
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        awaitPass();
        assertEquals(0, stats().damagedSegments());
        assertArrayEquals(whole, Files.readAllBytes(index));
    }

    @Test
    void aRequestRunsOnceAlsoWithoutPasses() throws Exception {
        start(OFF);
        flipLastBit(file(2, "log"));
        var id = UUID.randomUUID();
        var progress = scrub(id, 0, 7);
        assertEquals(List.of(7), progress.unread());
        assertEquals(1, progress.findingCount());
        assertEquals(
                OffsetRange.of(2, 4), progress.findings().getFirst().found().offsets());
        assertEquals(progress, request(id, 0, 7));
        assertEquals(OptionalLong.empty(), stats().completedMillis());
        broker.close();
        assertFalse(Files.exists(folder.resolve(ScrubCheckpoint.FILE)));
    }

    @Test
    void aRequestBeyondTheBoundWaits() throws Exception {
        start(OFF);
        gate.acquire();
        for (var i = 0; i < Scrubber.REQUESTS_MAX; i++) {
            request(new UUID(0, i), 0);
        }
        var late = new UUID(1, 0);
        var waiting = request(late, 7);
        gate.release();
        assertEquals(1, waiting.replicasLeft());
        assertEquals(List.of(7), scrub(late, 7).unread());
    }

    /// A caller that finds its result gone starts over, so many callers would keep each other from ever finishing.
    @Test
    void resultsOutlastTheScrubsOfAHundredOtherCallers() throws Exception {
        start(OFF);
        var id = UUID.randomUUID();
        var result = scrub(id, 0);
        for (var i = 0; i < 100; i++) {
            request(new UUID(0, i), 7);
        }
        assertEquals(result, request(id, 0));
    }

    @Test
    void theCheckpointKeepsItsFormatAndSurvivesABadClock() throws IOException {
        var file = folder.resolve(ScrubCheckpoint.FILE);
        var during = ScrubCheckpoint.first(1)
                .completed(2)
                .begun(100)
                .at(new ScrubCheckpoint.Position("orders-3", new Offset(4711)));
        during.write(storage, folder);
        assertEquals("version=0\nbegan=100\ncompleted=2\nposition=orders-3 4711\n", Files.readString(file));
        assertEquals(Optional.of(during), ScrubCheckpoint.read(storage, folder));
        assertEquals(40, during.completed(105).dueInMillis(110, 50));
        assertEquals(0, during.completed(105).dueInMillis(99, 50));
        Files.writeString(file, "version=0\nbegan=1x0\n");
        assertTrue(ScrubCheckpoint.read(storage, folder).isEmpty());
    }
}
