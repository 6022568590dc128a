package io.weirlog.log.cache;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogSlice;
import io.weirlog.log.TimestampAndOffset;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ManifestCodec;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.memory.HeapAccount;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A random archive with gaps and unordered times, and a cache whose downloads and timers run when the test says so.
final class CachedArchive {
    static final Path DIRECTORY = Path.of("/cache");
    static final long HOLD_MILLIS = 100;
    static final long RETRY_MILLIS = 200;
    static final long DEADLINE_MILLIS = 5_000;

    final FaultyStore store = new FaultyStore();
    final FaultyStorage disk = new FaultyStorage(1);
    final List<RecordBatch> batches = new ArrayList<>();
    final List<TimestampAndOffset> records = new ArrayList<>();
    final Queue<Runnable> downloads = new ArrayDeque<>();
    private final List<Timer> timers = new ArrayList<>();
    private final Random random;
    private long nowMillis;
    long end;

    private record Timer(long dueMillis, Runnable task, ScheduledFuture<?> handle) {}

    /// Object `n` has the key `o<n>` and the epoch `2n`.
    CachedArchive(long seed) throws Exception {
        random = new Random(seed);
        var manifest = Manifest.EMPTY;
        for (int n = 0; n < 7; n++) {
            var start = new Offset(end);
            try (var writer = new ObjectWriter(start, 6_000)) {
                for (int i = 0; i < (n == 4 ? 0 : 100); i++) {
                    writer.append(batch(2 * n));
                }
                end += 3;
                var object = writer.finish(new Offset(end), List.of()).describe("o" + n);
                store.objects().put(object.key(), writer.open().readAllBytes());
                manifest = manifest.plus(
                        new Manifest.Entry(object, 0), List.of(new Manifest.EpochStart(new LeaderEpoch(2 * n), start)));
            }
            if (n % 3 == 2) {
                store.objects().put("p" + n, ManifestCodec.encode(manifest.entriesAsPage()));
                manifest = manifest.withEntriesIn("p" + n);
            }
        }
        store.objects().put("m", ManifestCodec.encode(manifest));
    }

    private LogSlice batch(int epoch) {
        end += random.nextInt(10) == 0 ? 5 : 0;
        var base = new Offset(end);
        var builder = new RecordBatchBuilder(Compression.NONE, 256);
        for (int i = random.nextInt(4); i >= 0; i--) {
            long millis = end + random.nextInt(random.nextInt(50) == 0 ? 5_000 : 50);
            builder.append(millis, new byte[1], new byte[random.nextInt(40)], List.of());
            records.add(new TimestampAndOffset(millis, new Offset(end++)));
        }
        var bytes = builder.build();
        RecordBatch.stampBaseOffset(bytes, bytes.position(), base.value());
        RecordBatch.stampLeaderEpoch(bytes, bytes.position(), epoch);
        batches.add(RecordBatch.of(bytes));
        return LogSlice.ofCopy(bytes, base, new Offset(end));
    }

    ArchiveCache cache(long bytesMax, long memoryBytesMax, int readAheadBlocks) {
        var threadless = new ScheduledThreadPoolExecutor(0, _ -> new Thread(() -> {})) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                var handle = super.schedule(task, 1, TimeUnit.DAYS);
                timers.add(new Timer(nowMillis + unit.toMillis(delay), task, handle));
                return handle;
            }
        };
        return new ArchiveCache(
                HeapAccount.unlimited(),
                store,
                disk,
                DIRECTORY,
                new CacheConfig(bytesMax, memoryBytesMax, readAheadBlocks, HOLD_MILLIS, RETRY_MILLIS, DEADLINE_MILLIS),
                new ArchiveCache.Scheduling(downloads::add, threadless, () -> nowMillis));
    }

    ArchivedLog log(ArchiveCache cache, long start) {
        var contents = new ArchiveHead.Contents("m", 1, 0, new Offset(end), 1, 0);
        var head = new ArchiveHead(new Offset(start), new Offset(end), Optional.empty(), 1, Optional.of(contents));
        return cache.of(new TopicPartition(new TopicId(new UUID(1, 2)), 0), new LeaderEpoch(20), head);
    }

    void pass(long millis) {
        nowMillis += millis;
        timers.removeIf(timer -> timer.handle().isCancelled());
        var due =
                timers.stream().filter(timer -> timer.dueMillis() <= nowMillis).toList();
        timers.removeAll(due);
        due.forEach(timer -> timer.task().run());
    }

    void runDownloads() {
        while (!downloads.isEmpty()) {
            downloads.remove().run();
        }
    }

    /// Repeats a call whenever its download wakes it.
    <T> T awaited(Callable<T> call) throws Exception {
        for (int misses = 0; ; misses++) {
            try {
                return call.call();
            } catch (NotCachedException miss) {
                assertTrue(misses < 10, "the downloads make no progress");
                var ended = miss.download().endsWithin(2 * DEADLINE_MILLIS);
                for (runDownloads(); !ended.isDone(); runDownloads()) {
                    pass(10);
                }
                assertTrue(ended.join(), "the download has no deadline");
            }
        }
    }

    long bytesOnDisk() throws IOException {
        long bytes = 0;
        for (var file : disk.exists(DIRECTORY) ? disk.files(DIRECTORY) : List.<Path>of()) {
            bytes += disk.sizeBytes(file);
        }
        return bytes;
    }
}
