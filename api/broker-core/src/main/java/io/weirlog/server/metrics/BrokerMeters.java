package io.weirlog.server.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.log.CleanerStats;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.directory.KeptTails;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.scrub.ScrubStats;
import io.weirlog.server.MeterSet;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/// Metrics of a broker's own partitions: disks, recovery and compaction.
public final class BrokerMeters implements AutoCloseable {
    private final MeterSet meters;
    private final ReplicaManager partitions;

    public BrokerMeters(
            MeterRegistry registry,
            ReplicaManager partitions,
            Supplier<MetadataImage> image,
            LongSupplier uncleanElections) {
        this.meters = new MeterSet(registry);
        this.partitions = partitions;
        partitions.disks().dataDirectories().keySet().forEach(this::directory);
        var all = new HashSet<>(partitions.disks().dataDirectories().keySet());
        all.addAll(partitions.disks().absentDirectories().keySet());
        all.forEach(this::offline);
        gauge(
                "weirlog.partitions",
                "Partitions that the broker holds",
                held -> held.hosted().size());
        gauge(
                "weirlog.partitions.leading",
                "Partitions that the broker leads",
                held -> count(held, PartitionView.Leading.class));
        gauge(
                "weirlog.partitions.failed",
                "Offline partitions on this broker",
                held -> count(held, PartitionView.Failed.class));
        gauge(
                "weirlog.partitions.cut",
                "Copies of records that were cut from a log although they may have been acknowledged",
                held -> held.disks().keptTails().stream()
                        .filter(tail -> tail.risk() == KeptTails.Risk.LOST
                                && image.get().topic(tail.topicId()).isPresent())
                        .count());
        meters.counter(
                "weirlog.unclean.elections",
                "Unclean elections that this broker has won",
                partitions,
                _ -> uncleanElections.getAsLong());
        recovery();
        cleaner();
    }

    private static long count(ReplicaManager held, Class<? extends PartitionView> wanted) {
        return held.hosted().views().stream().filter(wanted::isInstance).count();
    }

    private void offline(Path folder) {
        meters.gauge(
                "weirlog.data.directory.offline",
                "1 if the data directory has failed or is missing, and its partitions are offline",
                () -> {
                    var problem = partitions.disks().dataDirectories().getOrDefault(folder, Optional.empty());
                    var absence = partitions.disks().absentDirectories().getOrDefault(folder, Optional.empty());
                    return problem.isPresent() || absence.isPresent() ? 1 : 0;
                },
                "directory",
                folder.toString());
    }

    private void directory(Path folder) {
        var trash = partitions.disks().trash();
        disk(
                "usable",
                "Usable space on the data directory's file system, counting the trash as free",
                folder,
                store -> store.getUsableSpace() + trash.bytesOnDiskOf(folder));
        meters.gauge(
                "weirlog.data.directory.trash.bytes",
                "The size of the segments in the data directory's trash",
                () -> trash.bytes(folder),
                "directory",
                folder.toString());
        meters.counter(
                "weirlog.data.directory.trash.evicted.bytes",
                "Bytes that have left the trash before their time, to make room",
                trash,
                held -> held.evictedBytes(folder),
                "directory",
                folder.toString());
        meters.gauge(
                "weirlog.data.directory.stray.bytes",
                "The size of the partition directories that were put aside as *.stray",
                () -> partitions.disks().strayBytes(folder),
                "directory",
                folder.toString());
        disk("total", "The size of the data directory's file system", folder, FileStore::getTotalSpace);
        scrubber(folder);
    }

    private void scrubber(Path folder) {
        scrubbed("read.bytes", "Bytes that the scrubber has read", folder, ScrubStats::readBytes);
        scrubbed("damaged.segments", "Scrubbed segments with damaged batches", folder, ScrubStats::damagedSegments);
        scrubbed("damaged.indexes", "Scrubbed segments with a damaged index", folder, ScrubStats::damagedIndexes);
        meters.gauge(
                "weirlog.scrub.age.seconds",
                "The time since the scrubber last read the whole data directory",
                () -> partitions.scrubber().isRecurring()
                        ? partitions.scrubber().stats(folder).ageMillis() / 1e3
                        : 0,
                "directory",
                folder.toString());
    }

    private void scrubbed(String name, String description, Path folder, ToLongFunction<ScrubStats> value) {
        meters.counter(
                "weirlog.scrub." + name,
                description,
                partitions,
                held -> value.applyAsLong(held.scrubber().stats(folder)),
                "directory",
                folder.toString());
    }

    @FunctionalInterface
    private interface Space {
        long bytesOf(FileStore store) throws IOException;
    }

    private void disk(String name, String description, Path folder, Space space) {
        meters.gauge(
                "weirlog.data.directory." + name + ".bytes",
                description,
                () -> bytes(folder, space),
                "directory",
                folder.toString());
    }

    /// Returns NaN if the disk cannot be queried. Another meter reports the failure.
    private static double bytes(Path folder, Space space) {
        try {
            return space.bytesOf(Files.getFileStore(folder));
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    private void recovery() {
        gauge(
                "weirlog.recovery.partitions.remaining",
                "Partitions that are still to be opened since the start",
                held -> held.recovery().remaining());
        gauge(
                "weirlog.recovery.seconds",
                "How long opening and recovering the partitions has taken since the start",
                held -> held.recovery().elapsed().toNanos() / 1e9);
        counter(
                "weirlog.recovery.bytes",
                "Bytes of the logs that were opened since the start",
                held -> held.recovery().recoveredBytes());
    }

    private void cleaner() {
        cleaned("cleanings", "Cleanings that were finished", CleanerStats::cleanings);
        cleaned("failures", "Cleanings that failed", CleanerStats::failures);
        cleaned("read.bytes", "Bytes read by finished cleanings", CleanerStats::bytesRead);
        cleaned("written.bytes", "Bytes written by finished cleanings", CleanerStats::bytesWritten);
        cleaned("records.read", "Records read by finished cleanings", CleanerStats::recordsRead);
        cleaned("records.kept", "Records kept by finished cleanings", CleanerStats::recordsKept);
        counter(
                "weirlog.log.cleaner.seconds",
                "The time that finished cleanings took",
                held -> held.cleanerStats().cleaningMillis() / 1e3);
        gauge(
                "weirlog.log.cleaner.running",
                "Cleanings under way",
                held -> held.cleanerStats().running());
        gauge(
                "weirlog.log.cleaner.uncleanable.logs",
                "Logs that are skipped because their cleaning failed",
                held -> held.cleanerStats().uncleanableLogs());
        gauge(
                "weirlog.log.cleaner.dirty.ratio.max",
                "The highest dirty ratio of any log",
                held -> held.cleanerStats().dirtyRatioMax());
    }

    private void cleaned(String name, String description, ToLongFunction<CleanerStats> value) {
        counter("weirlog.log.cleaner." + name, description, held -> value.applyAsLong(held.cleanerStats()));
    }

    private void counter(String name, String description, ToDoubleFunction<ReplicaManager> value) {
        meters.counter(name, description, partitions, value);
    }

    private void gauge(String name, String description, ToDoubleFunction<ReplicaManager> value) {
        meters.gauge(name, description, () -> value.applyAsDouble(partitions));
    }

    @Override
    public void close() {
        meters.close();
    }
}
