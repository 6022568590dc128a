package io.weirlog.server.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.replication.core.DiskHealth;
import io.weirlog.replication.directory.DiskWatch;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the disks of a node from a thread that touches none of them.
///
/// Each directory also gets a probe, a small write and sync every second. It shows a hang while nothing else is
/// written. Without it the disks of idle followers would look sound when the storage under all nodes stalls.
final class DiskWatchdog implements AutoCloseable {
    /// The name of the probe file. Each watched directory has one.
    static final String PROBE = "disk-probe";

    private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdog.class);
    private static final long PROBE_MILLIS = 1_000;

    private final long timeoutMillis;
    private final MeterRegistry registry;
    private final List<Disk> disks = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ResourceStack resources = new ResourceStack();
    private final ScheduledExecutorService thread = Timers.named("weirlog-disk-watchdog");

    private record Disk(Path directory, DiskWatch watch, LongSupplier otherWaitMillis) {}

    DiskWatchdog(long timeoutMillis, MeterRegistry registry) {
        this.timeoutMillis = timeoutMillis;
        this.registry = registry;
        var _ = Scheduler.every(Duration.ofMillis(DiskWatch.TICK_MILLIS), thread, "disk-watchdog", this::look);
    }

    /// Watches a directory until this is closed.
    ///
    /// @param probed where the probe's file lies, on the same disk
    /// @param otherWaitMillis see [DiskWatch#look]
    DiskWatch watch(Path directory, Path probed, LongSupplier otherWaitMillis) {
        var watch = new DiskWatch(timeoutMillis, nowMillis());
        disks.add(new Disk(directory, watch, otherWaitMillis));
        gauge(
                "weirlog.disk.late",
                "1 from a read, write or sync that misses disk.timeout.ms until the disk has answered in time for a while",
                directory,
                () -> watch.verdict().isFailed() ? 1 : 0);
        gauge(
                "weirlog.disk.delay.seconds",
                "The longest recent wait for a read, write or sync; 0 below an eighth of disk.timeout.ms",
                directory,
                () -> watch.verdict().delayMillis() / 1e3);
        var prober = Timers.named("weirlog-disk-probe");
        var _ = Scheduler.nowAndEvery(
                Duration.ofMillis(PROBE_MILLIS), prober, "disk-probe", new Probe(probed.resolve(PROBE), watch));
        resources.opened((AutoCloseable) () -> {
            prober.shutdown();
            var _ = prober.awaitTermination(PROBE_MILLIS, TimeUnit.MILLISECONDS);
        });
        return watch;
    }

    private void gauge(String name, String description, Path directory, Supplier<Number> value) {
        var gauge = Gauge.builder(name, value)
                .description(description)
                .tag("directory", directory.toString())
                .register(registry);
        resources.opened((AutoCloseable) () -> registry.remove(gauge));
    }

    /// Runs the listener after each check of the disks, until the result is closed. It must not wait for a disk.
    AutoCloseable afterEachLook(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /// Describes the disks that are currently late. A recovering disk is not included.
    Optional<String> problem() {
        return disks.stream()
                .filter(disk -> disk.watch().verdict().state() == DiskHealth.State.LATE)
                .map(disk -> "the disk under " + disk.directory() + " hangs or is too slow")
                .reduce((one, other) -> one + "; " + other);
    }

    /// Times a small write and sync. An I/O error counts as a response, because the logs detect failed and full disks.
    private static final class Probe implements Runnable {
        private final Path file;
        private final DiskWatch watch;

        /// The file is created once, so that nothing is written below the mount point of a disk that is gone.
        private Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);

        Probe(Path file, DiskWatch watch) {
            this.file = file;
            this.watch = watch;
        }

        @Override
        public void run() {
            try (var _ = watch.begin(0);
                    var channel = FileChannel.open(file, options)) {
                options = Set.of(StandardOpenOption.WRITE);
                channel.write(ByteBuffer.wrap(new byte[] {'\n'}), 0);
                channel.force(false);
            } catch (IOException e) {
                LOG.debug("{} cannot be written", file, e);
            }
        }
    }

    private void look() {
        for (var disk : disks) {
            var before = disk.watch().verdict();
            var now = disk.watch().look(nowMillis(), disk.otherWaitMillis().getAsLong());
            if (now.isFailed() && !before.isFailed()) {
                LOG.warn("the disk under {} has not answered for {} ms", disk.directory(), now.delayMillis());
            } else if (before.isFailed() && !now.isFailed()) {
                LOG.info("the disk under {} answers in time again", disk.directory());
            }
        }
        listeners.forEach(Runnable::run);
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        thread.shutdown();
        resources.close();
    }
}
