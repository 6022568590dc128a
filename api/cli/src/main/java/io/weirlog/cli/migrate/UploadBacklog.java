package io.weirlog.cli.migrate;

import io.weirlog.client.Admin;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.TopicArchiveStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Slows the copies of tiered topics to the rate of their uploads, so that they do not fill the disks. Thread-safe: the
/// threads of all partitions share one limit, under this object's lock.
final class UploadBacklog {
    static final long BYTES_MAX = 2L << 30;
    static final long CHECK_BYTES = 64 << 20;
    /// The pauses of a second after which uploads count as stalled.
    static final int PAUSES_MAX = 60;

    private final Supplier<List<TopicArchiveStatus>> archive;
    private final Runnable pause;
    private final Set<String> copied = new HashSet<>();
    private List<TopicArchiveStatus> uploads = List.of();
    private long uncheckedBytes;
    private long bytesMax = BYTES_MAX;

    UploadBacklog(Supplier<List<TopicArchiveStatus>> archive, Runnable pause) {
        this.archive = archive;
        this.pause = pause;
    }

    static UploadBacklog of(Admin admin) {
        return new UploadBacklog(
                () -> {
                    try {
                        return admin.describeArchive(Optional.empty()).getTopicsList();
                    } catch (WeirlogException deniedOrUnsupported) {
                        return List.of(); // A full disk refuses the copy, which the next run resumes.
                    }
                },
                () -> LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1)));
    }

    /// Counts copied bytes, and returns whether the topic's copy must [#await] the uploads.
    synchronized boolean isDue(String topic, long bytes) {
        copied.add(topic);
        uncheckedBytes += bytes;
        if (uncheckedBytes >= CHECK_BYTES) {
            refresh();
        }
        return lagBytes() > bytesMax
                && uploads.stream().anyMatch(one -> one.getTopic().equals(topic));
    }

    void await(ProgressListener listener) throws MigrationFailed {
        long least = Long.MAX_VALUE;
        int pauses = 0;
        while (!listener.isStopped()) {
            synchronized (this) {
                refresh();
                if (lagBytes() <= bytesMax) {
                    return;
                }
                pauses = lagBytes() < least ? 0 : pauses + 1;
                least = Math.min(least, lagBytes());
                if (pauses >= PAUSES_MAX) {
                    stalled();
                    return;
                }
            }
            pause.run();
        }
    }

    private void stalled() throws MigrationFailed {
        for (var topic : uploads) {
            if (!topic.getProblem().isEmpty()) {
                throw new MigrationFailed("the uploads of " + topic.getTopic()
                        + " fail, so the copy would fill the disks: " + topic.getProblem());
            }
        }
        // No upload is due: many partitions each hold less than `archive.round.bytes`.
        bytesMax = lagBytes() + BYTES_MAX;
    }

    private void refresh() {
        uncheckedBytes = 0;
        uploads = archive.get().stream()
                .filter(one -> copied.contains(one.getTopic()))
                .toList();
    }

    private long lagBytes() {
        return uploads.stream().mapToLong(TopicArchiveStatus::getLagBytes).sum();
    }
}
