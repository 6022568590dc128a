package io.weirlog.replication.partition;

import io.weirlog.log.PartitionLog;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.directory.StorageFailures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps downloads from the archive from using the disk space that producers need. Downloads start automatically, even
/// after an upgrade, and an archive may be far larger than the disks. Thread-safe.
public final class BackfillRoom {
    /// Downloads must leave one byte free for this many bytes that logs and downloads use.
    private static final int USED_PER_FREE_BYTE = 4;

    private final DiskSpace room;
    private final Supplier<Stream<PartitionLog>> logs;
    private volatile BiPredicate<String, Long> quotas = (_, _) -> true;

    public BackfillRoom(DiskSpace room, Supplier<Stream<PartitionLog>> logs) {
        this.room = room;
        this.logs = logs;
    }

    /// @param allowed whether a topic's quotas have room for a download of this many stored bytes
    public void obey(BiPredicate<String, Long> allowed) {
        quotas = allowed;
    }

    /// @throws IOException if the download must wait
    void require(String topic, int replicas, Path directory, long bytes) throws IOException {
        var folder = StorageFailures.folderOf(directory);
        long usedBytes = logs.get()
                .filter(log -> log.directory().startsWith(folder))
                .mapToLong(PartitionLog::sizeBytes)
                .sum();
        if (!room.mayMoveIn(directory, bytes + (usedBytes + bytes) / USED_PER_FREE_BYTE)) {
            throw new IOException("the disk has too little room: add some, or lower local.retention.bytes");
        }
        if (!quotas.test(topic, bytes * replicas)) {
            throw new IOException(
                    "the quota on stored bytes has too little room: raise it, or lower local.retention.bytes");
        }
    }
}
