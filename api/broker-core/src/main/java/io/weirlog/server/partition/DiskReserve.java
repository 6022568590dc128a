package io.weirlog.server.partition;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.MeterSet;
import io.weirlog.server.Timers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps producers from filling a disk completely. The reserve is for work that must continue: deletion, compaction,
/// group offsets and the metadata all write before they free space, and a failed write takes a partition offline.
///
/// ```
/// left on the disk          producers   replicas of what others lead
/// more than the reserve     taken       follow; those that had stopped go on
/// more than half of it      refused     follow; those that had stopped wait
/// less                      refused     stop, and leave the in-sync sets
/// ```
///
/// So if all disks fill at the same rate, leaders refuse appends first and no replica falls behind. A disk that fills
/// sooner than those of its leaders stops only its own replicas.
///
/// Free space is measured every [#MEASURE_MILLIS], so appends between two measurements may use some of the reserve.
public final class DiskReserve implements DiskSpace, AutoCloseable {
    /// Measures the space that this process may still use on a real disk.
    public static final ToLongFunction<Path> DISKS = folder -> folder.toFile().getUsableSpace();

    static final long MEASURE_MILLIS = 200;

    /// The minimum free space for stopped replicas to resume, however small the reserve is.
    private static final long RESUME_BYTES_MIN = 16L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

    private volatile long reserveBytes;
    private final MeterSet meters;
    private final InstantSource clock;
    private final ToLongFunction<Path> usableBytes;
    private final List<Directory> directories;
    private final ScheduledExecutorService executor;
    private volatile boolean anyIsFull;

    private static final class Directory {
        final Path folder;
        final FillForecast forecast = new FillForecast();
        volatile boolean full;
        /// When the disk became full; empty if it was already full at the first measurement.
        volatile Optional<Instant> fullSince = Optional.empty();
        volatile boolean measured;
        volatile boolean nearlyExhausted;
        volatile boolean roomy = true;
        volatile double hoursToFull = Double.POSITIVE_INFINITY;
        volatile long usableBytes;

        Directory(Path folder) {
            this.folder = folder;
        }

        boolean holds(Path path) {
            return path.startsWith(folder);
        }
    }

    /// Measures the free space now, and then periodically until it is closed.
    ///
    /// @param folders the data directories
    /// @param usableBytes returns the free space of the disk under a folder
    public DiskReserve(
            List<Path> folders,
            long reserveBytes,
            MeterRegistry registry,
            ToLongFunction<Path> usableBytes,
            InstantSource clock) {
        this.clock = clock;
        this.reserveBytes = reserveBytes;
        this.meters = new MeterSet(registry);
        this.usableBytes = usableBytes;
        this.directories = folders.stream().map(Directory::new).toList();
        this.executor = Timers.named("weirlog-disk-reserve");
        measure();
        directories.forEach(this::meters);
        var _ = Scheduler.every(Duration.ofMillis(MEASURE_MILLIS), executor, "disk-reserve", this::measure);
    }

    private void meters(Directory directory) {
        gauge(
                "weirlog.data.directory.hours.to.full",
                "Hours until only disk.reserve is left, at the fill rate of the last hour",
                directory,
                () -> directory.hoursToFull);
        gauge(
                "weirlog.data.directory.full",
                "1 while no more than disk.reserve is left, and appends are refused",
                directory,
                () -> directory.full ? 1 : 0);
    }

    private void gauge(String name, String description, Directory directory, Supplier<Number> value) {
        meters.gauge(name, description, value, "directory", directory.folder.toString());
    }

    private void measure() {
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        boolean any = false;
        for (var directory : directories) {
            directory.usableBytes = usableBytes.applyAsLong(directory.folder);
            long freeBytes = directory.usableBytes - reserveBytes;
            directory.forecast.measured(nowMillis, directory.usableBytes);
            directory.hoursToFull = directory.forecast.hours(reserveBytes);
            directory.nearlyExhausted = isNearlyExhausted(directory.usableBytes);
            directory.roomy = freeBytes > Math.max(0, RESUME_BYTES_MIN - reserveBytes);
            boolean full = freeBytes <= 0;
            if (full != directory.full) {
                directory.fullSince = directory.measured ? Optional.of(clock.instant()) : Optional.empty();
                directory.full = full;
                report(directory);
            }
            directory.measured = true;
            any |= full;
        }
        anyIsFull = any;
    }

    private void report(Directory directory) {
        if (directory.full) {
            LOG.warn(
                    "data directory {} has no more than disk.reserve, {} bytes, left: appends to its partitions are"
                            + " refused",
                    directory.folder,
                    reserveBytes);
        } else {
            LOG.info("data directory {} has free space again: appends resume", directory.folder);
        }
    }

    /// Returns whether any data directory is full, so that callers can usually skip `isFull`.
    public boolean anyIsFull() {
        return anyIsFull;
    }

    /// Whether the disk has no room for appends.
    ///
    /// @param path somewhere in a data directory
    public boolean isFull(Path path) {
        return directories.stream().anyMatch(directory -> directory.full && directory.holds(path));
    }

    /// Returns the data directories that have no room for appends, each with the time at which it became full. The time
    /// is empty if the directory was already full when this broker started.
    public Map<Path, Optional<Instant>> fullFolders() {
        var full = new LinkedHashMap<Path, Optional<Instant>>();
        directories.stream()
                .filter(directory -> directory.full)
                .forEach(directory -> full.put(directory.folder, directory.fullSince));
        return full;
    }

    /// The free space of a data directory.
    ///
    /// @param usableBytes what this process may still write to its disk, the reserve included
    /// @param hoursToFull the hours until only the reserve is left; infinite if the disk is not known to fill
    /// @param full whether appends are refused
    public record Room(Path folder, long usableBytes, double hoursToFull, boolean full) {}

    /// Returns the latest measurement of each data directory.
    public List<Room> rooms() {
        return directories.stream()
                .map(directory ->
                        new Room(directory.folder, directory.usableBytes, directory.hoursToFull, directory.full))
                .toList();
    }

    @Override
    public boolean mayFollow(Path path) {
        return !anyIsFull
                || directories.stream().noneMatch(directory -> directory.nearlyExhausted && directory.holds(path));
    }

    @Override
    public boolean mayWrite(Path path, long bytes) {
        return directories.stream()
                .noneMatch(directory -> directory.holds(path) && isNearlyExhausted(directory.usableBytes - bytes));
    }

    @Override
    public boolean mayMoveIn(Path path, long bytes) {
        long spareBytes = Math.max(reserveBytes, RESUME_BYTES_MIN);
        return directories.stream()
                .noneMatch(directory ->
                        directory.holds(path) && directory.usableBytes - bytes - reserveBytes < spareBytes);
    }

    private boolean isNearlyExhausted(long usable) {
        return usable - reserveBytes <= -(reserveBytes + 1) / 2;
    }

    @Override
    public boolean mayResume(Path path) {
        return directories.stream().allMatch(directory -> directory.roomy || !directory.holds(path));
    }

    /// Applies from the next measurement on.
    public void setReserveBytes(long bytes) {
        reserveBytes = bytes;
    }

    public long reserveBytes() {
        return reserveBytes;
    }

    @Override
    public void close() {
        executor.shutdownNow();
        meters.close();
    }
}
