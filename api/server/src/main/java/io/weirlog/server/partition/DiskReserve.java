package io.weirlog.server.partition;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.MeterSet;
import io.weirlog.server.Timers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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

/// Keeps producers from taking the last of a disk. The rest is for what has to go on: deletion, compaction, the offsets
/// of groups and the metadata all write something before they free anything, and a write that fails costs a partition.
///
/// ```
/// left on the disk          producers   replicas of what others lead
/// more than the reserve     taken       follow; those that had stopped go on
/// more than half of it      refused     follow; those that had stopped wait
/// less                      refused     stop, and leave the in-sync sets
/// ```
///
/// So where all disks fill alike their leaders refuse first, and no replica falls behind; a disk that fills sooner than
/// its leaders' costs only the replicas on it.
///
/// The disks are looked at every [#MEASURE_MILLIS]: what arrives meanwhile may go into the reserve.
public final class DiskReserve implements DiskSpace, AutoCloseable {
    /// What the machine's own disks have left for this process.
    public static final ToLongFunction<Path> DISKS = folder -> folder.toFile().getUsableSpace();

    static final long MEASURE_MILLIS = 200;

    /// What replicas want to find before they go on, however small the reserve is.
    private static final long RESUME_BYTES_MIN = 16L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

    private volatile long reserveBytes;
    private final MeterSet meters;
    private final ToLongFunction<Path> usableBytes;
    private final List<Directory> directories;
    private final ScheduledExecutorService executor;
    private volatile boolean anyIsFull;

    private static final class Directory {
        final Path folder;
        final FillForecast forecast = new FillForecast();
        volatile boolean full;
        /// Empty if it was full at the first look.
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

    /// Measures, and goes on doing so until it is closed.
    ///
    /// @param folders the data directories
    /// @param usableBytes of the disk under a folder
    public DiskReserve(
            List<Path> folders, long reserveBytes, MeterRegistry registry, ToLongFunction<Path> usableBytes) {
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
            directory.forecast.measured(nowMillis, freeBytes);
            directory.hoursToFull = directory.forecast.hours();
            directory.nearlyExhausted = isNearlyExhausted(directory.usableBytes);
            directory.roomy = freeBytes > Math.max(0, RESUME_BYTES_MIN - reserveBytes);
            boolean full = freeBytes <= 0;
            if (full != directory.full) {
                directory.fullSince = directory.measured ? Optional.of(Instant.now()) : Optional.empty();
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

    /// Whether there is anything to look for at all.
    public boolean anyIsFull() {
        return anyIsFull;
    }

    /// Whether the disk has no room for appends.
    ///
    /// @param path somewhere in a data directory
    public boolean isFull(Path path) {
        return directories.stream().anyMatch(directory -> directory.full && directory.holds(path));
    }

    /// The data directories that have no room for appends, and since when; no time for those that had none already
    /// when this broker started.
    public Map<Path, Optional<Instant>> fullFolders() {
        var full = new LinkedHashMap<Path, Optional<Instant>>();
        directories.stream()
                .filter(directory -> directory.full)
                .forEach(directory -> full.put(directory.folder, directory.fullSince));
        return full;
    }

    /// How much is left for a data directory.
    ///
    /// @param usableBytes what this process may still write to its disk, the reserve included
    /// @param hoursToFull until only the reserve is left; infinite if the disk does not fill
    /// @param full whether appends are refused
    public record Room(Path folder, long usableBytes, double hoursToFull, boolean full) {}

    /// As it was measured last.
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
