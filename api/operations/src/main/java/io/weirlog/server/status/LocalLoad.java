package io.weirlog.server.status;

import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.DiskLoad;
import io.weirlog.internal.v1.LoadReport;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.TopicTraffic.Totals;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.metrics.AppendLatencies;
import io.weirlog.server.partition.DiskReserve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Measures this broker's disks, replicas, traffic and latency for rebalancing. Thread-safe.
public final class LocalLoad implements AutoCloseable {
    private static final int SAMPLE_SECONDS = 5;
    /// The weight of a sample in the moving average. With it, the average covers about a minute.
    private static final double SAMPLE_WEIGHT = SAMPLE_SECONDS / 60.0;

    private final ReplicaManager partitions;
    private final DiskReserve reserve;
    private final AppendLatencies latencies;
    private final LiveConfig config;
    private final Predicate<Path> isLate;
    private final ScheduledFuture<?> sampling;
    private final Map<TopicPartition, Rate> rates = new ConcurrentHashMap<>();
    /// Only the timer uses this field.
    private Map<TopicPartition, Totals> sampled = Map.of();

    /// Write and read rates in bytes per second.
    private record Rate(double written, double read) {
        Rate plus(Rate that) {
            return new Rate(written + that.written, read + that.read);
        }

        Rate times(double factor) {
            return new Rate(written * factor, read * factor);
        }
    }

    /// @param timers runs short tasks
    public LocalLoad(
            ReplicaManager partitions,
            DiskReserve reserve,
            AppendLatencies latencies,
            LiveConfig config,
            Predicate<Path> isLate,
            ScheduledExecutorService timers) {
        this.partitions = partitions;
        this.reserve = reserve;
        this.latencies = latencies;
        this.config = config;
        this.isLate = isLate;
        sampling = Scheduler.every(Duration.ofSeconds(SAMPLE_SECONDS), timers, "load", this::sample);
    }

    private void sample() {
        latencies.sample();
        rates.replaceAll((_, rate) -> rate.times(1 - SAMPLE_WEIGHT));
        var totals = partitions.traffic().partitionTotals();
        totals.forEach((id, now) -> {
            var then = sampled.getOrDefault(id, Totals.NONE);
            // The counters of a topic that left this broker and came back begin at 0 again.
            var added = new Rate((double) Math.max(0, now.bytesWritten() - then.bytesWritten()), (double)
                    Math.max(0, now.bytesRead() - then.bytesRead()));
            rates.merge(id, added.times(SAMPLE_WEIGHT / SAMPLE_SECONDS), Rate::plus);
        });
        rates.values().removeIf(rate -> rate.written() + rate.read() < 1);
        sampled = totals;
    }

    LoadReport report(boolean details) {
        var report = LoadReport.newBuilder();
        latencies.p99Micros(2).ifPresent(report::setRecentMicros);
        latencies.usualMicros().ifPresent(report::setUsualMicros);
        config.current().logs().reassignmentBytesPerSecond().ifPresent(report::setMoveBytesPerSecond);
        var disks = addDisks(report);
        for (var id : partitions.hosted().ids()) {
            if (!partitions.repairs().damage(id).isEmpty()) {
                report.addDamagedBuilder().setTopicId(Uuids.bytes(id.topicId())).setPartition(id.partition());
            }
        }
        if (details) {
            for (var id : partitions.hosted().ids()) {
                partitions
                        .view(id)
                        .flatMap(BrokerReporter::log)
                        .ifPresent(log -> Optional.ofNullable(disks.get(ReplicaReporter.folder(log)))
                                .ifPresent(disk -> disk.addReplicasBuilder()
                                        .setTopicId(Uuids.bytes(id.topicId()))
                                        .setPartition(id.partition())
                                        .setSizeBytes(log.sizeBytes())));
            }
            rates.forEach((id, rate) -> report.addTrafficBuilder()
                    .setTopicId(Uuids.bytes(id.topicId()))
                    .setPartition(id.partition())
                    .setWrittenBytesPerSecond((long) rate.written())
                    .setReadBytesPerSecond((long) rate.read()));
        }
        return report.build();
    }

    private Map<String, DiskLoad.Builder> addDisks(LoadReport.Builder report) {
        var disks = new HashMap<String, DiskLoad.Builder>();
        partitions
                .disks()
                .dataDirectories()
                .forEach((folder, failure) -> disks.put(
                        folder.toString(),
                        report.addDisksBuilder()
                                .setPath(folder.toString())
                                .setFailed(failure.isPresent())
                                .setLate(isLate.test(folder))
                                .setCordoned(partitions.disks().isCordoned(folder))));
        var byDevice = reserve.rooms().stream().collect(Collectors.groupingBy(room -> device(room.folder())));
        for (var sharing : byDevice.values()) {
            for (var room : sharing) {
                Optional.ofNullable(disks.get(room.folder().toString()))
                        .ifPresent(disk -> disk.setTotalBytes(sizeBytes(room) / sharing.size())
                                .setFreeBytes((room.usableBytes() - reserve.reserveBytes()) / sharing.size()));
            }
        }
        return disks;
    }

    private static long sizeBytes(DiskReserve.Room room) {
        var folder = room.folder().toFile();
        return sizeBytes(folder.getTotalSpace(), folder.getFreeSpace(), room.usableBytes());
    }

    /// Leaves out the free blocks that the file system withholds, as `df` does. They would count as used, and a disk
    /// with many of them would seem full while it is nearly empty.
    static long sizeBytes(long totalBytes, long unallocatedBytes, long usableBytes) {
        return totalBytes - Math.max(0, unallocatedBytes - usableBytes);
    }

    /// A directory whose device is unknown counts as a file system of its own.
    private static Object device(Path folder) {
        try {
            return Files.getAttribute(folder, "unix:dev");
        } catch (IOException | UnsupportedOperationException e) {
            return folder;
        }
    }

    @Override
    public void close() {
        sampling.cancel(false);
    }
}
