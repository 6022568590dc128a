package io.weirlog.simulation;

import io.weirlog.replication.directory.DiskWatch;
import io.weirlog.server.controller.LateDisks;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.partition.DiskReserve;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The hangs of a node's disks in one life, and the parts of the product that notice them. Work that would wait for
/// a hung disk is held back until the disk answers.
final class SimDisk {
    static final long TIMEOUT_MILLIS = 600;

    /// What hangs.
    enum Hang {
        /// Owners go on writing to the page cache.
        SYNCS,
        /// Owners take no turns either, as in a frozen file system.
        WRITES
    }

    private final SimLife life;
    private final DiskWatch watch;
    private final List<Runnable> held = new ArrayList<>();
    private Optional<Hung> hung = Optional.empty();
    private Optional<LateDisks> late = Optional.empty();

    private record Hung(Hang hang, DiskWatch.Operation probe) {}

    SimDisk(SimLife life) {
        this.life = life;
        this.watch = new DiskWatch(TIMEOUT_MILLIS, life.world().nowMillis());
    }

    /// Starts the watchdog.
    void watch(BrokerMetadataPublisher broker, DiskReserve reserve, List<Path> folders) {
        var watches = new LinkedHashMap<Path, DiskWatch>();
        folders.forEach(folder -> watches.put(folder, watch));
        late = Optional.of(new LateDisks(
                broker,
                life.partitions(),
                watches,
                reserve,
                life.broker().links(),
                life.world()::nowMillis,
                task -> life.after(100, task)));
        look();
    }

    private void look() {
        life.after(TimeUnit.MILLISECONDS.toMicros(DiskWatch.TICK_MILLIS), this::look);
        watch.look(life.world().nowMillis(), 0);
        late.ifPresent(LateDisks::tick);
    }

    /// Empty until the broker has started.
    Optional<LateDisks> late() {
        return late;
    }

    boolean isLate() {
        return watch.verdict().isFailed();
    }

    void hang(Hang hang) {
        if (hung.isEmpty()) {
            hung = Optional.of(new Hung(hang, watch.begin(0)));
        }
    }

    void answer() {
        hung.ifPresent(one -> one.probe().close());
        hung = Optional.empty();
        held.forEach(task -> life.after(0, task));
        held.clear();
    }

    /// Runs a task that syncs, now or when the disk answers.
    void syncing(Runnable task) {
        if (hung.isPresent()) {
            held.add(() -> syncing(task));
        } else {
            task.run();
        }
    }

    /// Runs a task that writes, now or when the disk answers.
    void writing(Runnable task) {
        if (hung.filter(one -> one.hang() == Hang.WRITES).isPresent()) {
            held.add(() -> writing(task));
        } else {
            task.run();
        }
    }
}
