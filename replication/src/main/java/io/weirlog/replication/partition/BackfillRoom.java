package io.weirlog.replication.partition;

import io.weirlog.log.PartitionLog;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.directory.StorageFailures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps downloads from the archive from using the disk space that producers need. Downloads start automatically, even
/// after an upgrade, and an archive may be far larger than the disks. Thread-safe.
public final class BackfillRoom {
    /// Downloads must leave one byte free for this many bytes that logs and downloads use.
    private static final int USED_PER_FREE_BYTE = 4;
    /// Summing visits all logs, and a restore plans a download for each. The sum only sizes the margin, so it may lag.
    private static final long SUM_KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DiskSpace room;
    private final Supplier<Stream<PartitionLog>> logs;
    private final LongSupplier nanoTime;
    private final Map<Path, Sum> sums = new ConcurrentHashMap<>();
    private volatile BiPredicate<String, Long> quotas = (_, _) -> true;

    private record Sum(long bytes, long atNanos) {}

    public BackfillRoom(DiskSpace room, Supplier<Stream<PartitionLog>> logs, LongSupplier nanoTime) {
        this.room = room;
        this.logs = logs;
        this.nanoTime = nanoTime;
    }

    /// @param allowed whether a topic's quotas have room for a download of this many stored bytes
    public void obey(BiPredicate<String, Long> allowed) {
        quotas = allowed;
    }

    /// @throws IOException if the download must wait
    void require(String topic, int replicas, Path directory, long bytes) throws IOException {
        long usedBytes = usedBytes(StorageFailures.folderOf(directory));
        if (!room.mayMoveIn(directory, bytes + (usedBytes + bytes) / USED_PER_FREE_BYTE)) {
            throw new IOException("the disk has too little room: add some, or lower local.retention.bytes");
        }
        if (!quotas.test(topic, bytes * replicas)) {
            throw new IOException(
                    "the quota on stored bytes has too little room: raise it, or lower local.retention.bytes");
        }
    }

    private long usedBytes(Path folder) {
        var sum = sums.get(folder);
        if (sum == null || nanoTime.getAsLong() - sum.atNanos() >= SUM_KEPT_NANOS) {
            var own = logs.get().filter(log -> log.directory().startsWith(folder));
            sum = new Sum(own.mapToLong(PartitionLog::sizeBytes).sum(), nanoTime.getAsLong());
            sums.put(folder, sum);
        }
        return sum.bytes();
    }
}
