package io.weirlog.replication;

import io.weirlog.log.LogRoom;
import io.weirlog.log.LogRoom.Use;
import io.weirlog.log.storage.Storage;
import io.weirlog.memory.Holder;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a log open only if the node has the heap and a file for it (ADR 118). Other logs stay offline and untouched,
/// and open once there is room. Thread-safe: the lock keeps two logs from taking the same room.
final class WaitingLogs {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingLogs.class);
    /// Files are charged only once they are open, so few logs may count on the same free ones.
    private static final int RESUMED_MAX = 256;

    private final LogRoom room;
    private final Storage storage;
    private final List<Waiter> waiting = new ArrayList<>();
    private int resuming;

    private record Waiter(PartitionHost host, Use use, long bytes, Runnable open) {}

    WaitingLogs(LogRoom room, Storage storage) {
        this.room = room;
        this.storage = storage;
    }

    /// Runs `open` now if the log fits. Otherwise stops the partition, and leaves `open` to [#resume].
    void openIfItFits(PartitionHost host, Path directory, Runnable open) {
        var use = Use.LOG.in(host.assignment().topic());
        var waiter = new Waiter(
                host, use, LogRoom.LOG_BYTES + (segmentsIn(directory) - 1) * LogRoom.FOUND_SEGMENT_BYTES, open);
        synchronized (this) {
            if (!reserve(waiter)) {
                stop(waiter);
                return;
            }
        }
        open(waiter);
    }

    private long segmentsIn(Path directory) {
        try {
            var names = storage.exists(directory) ? storage.list(directory) : List.<String>of();
            return Math.max(
                    1, names.stream().filter(name -> name.endsWith(".log")).count());
        } catch (IOException e) {
            return 1; // The opening meets the same failure, and handles it.
        }
    }

    /// A recovery may keep the active segment open. A new log keeps no file until it is written.
    private boolean hasFile(Waiter waiter) {
        return waiter.host().assignment().isNew() || room.hasFile(waiter.use());
    }

    private boolean reserve(Waiter waiter) {
        var fits = hasFile(waiter) && room.fits(waiter.use(), waiter.bytes());
        if (fits) {
            room.heap().charge(Holder.REPLICAS, waiter.bytes());
        }
        return fits;
    }

    private void open(Waiter waiter) {
        try {
            waiter.open().run();
        } finally {
            room.heap().release(Holder.REPLICAS, waiter.bytes()); // An open log has its own charge.
        }
    }

    /// Queues the stop before [#resume] can see the waiter, so that the owner cannot get the log first.
    private void stop(Waiter waiter) {
        var advice = hasFile(waiter) ? room.heap().advice() : room.filesAdvice();
        // Thousands of replicas may share one text.
        var message = ("its broker has no room to open its log, and opens it once there is room: " + advice).intern();
        if (waiting.isEmpty()) {
            LOG.warn(
                    "{} stays offline, and so may further replicas: {}",
                    waiter.host().name(),
                    message);
        }
        waiter.host().later(() -> waiter.host().stop(PartitionView.Failed.Cause.NODE_FULL, message));
        waiting.add(waiter);
    }

    /// Opens the logs that fit by now, those of internal topics first.
    ///
    /// @param released gets each host that no longer wants its log
    void resume(Executor executor, Consumer<PartitionHost> released) {
        var gone = new ArrayList<Waiter>();
        var fitting = new ArrayList<Waiter>();
        synchronized (this) {
            waiting.sort(Comparator.comparing(Waiter::use).reversed());
            waiting.removeIf(waiter -> waiter.host().view() instanceof PartitionView.Closed
                    ? gone.add(waiter)
                    : resuming + fitting.size() < RESUMED_MAX && reserve(waiter) && fitting.add(waiter));
            resuming += fitting.size();
        }
        gone.forEach(waiter -> released.accept(waiter.host()));
        fitting.forEach(waiter -> executor.execute(() -> {
            try {
                open(waiter);
            } finally {
                resumed();
            }
        }));
    }

    private synchronized void resumed() {
        resuming--;
    }

    /// Returns the bytes of a log that is offline only because of the producers of other logs.
    synchronized OptionalLong blockedByProducers() {
        return waiting.stream()
                .filter(waiter -> !room.fits(waiter.use(), waiter.bytes())
                        && room.fitsWithoutProducers(waiter.use(), waiter.bytes()))
                .mapToLong(Waiter::bytes)
                .findFirst();
    }
}
