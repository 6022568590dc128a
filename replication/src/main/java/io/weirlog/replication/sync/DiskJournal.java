package io.weirlog.replication.sync;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.Journal;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.execution.Execution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and closes the [Journal] of a data directory. A directory with few small syncs never pays for one.
final class DiskJournal {
    private static final Logger LOG = LoggerFactory.getLogger(DiskJournal.class);
    /// The approximate bytes that the device writes for one sync of a file. The journal is created once small syncs
    /// have cost as many bytes as its size.
    private static final int SYNC_COST_BYTES = 16 << 10;

    /// A journal remembers the partitions of its entries, also deleted ones, until it is wiped.
    private static final int PARTITIONS_MAX = 100_000;

    private static final long CLOSE_MILLIS_MAX = 10_000;

    private final Storage storage;
    private final Path folder;
    private final SyncConfig config;
    private final Execution execution;
    private final BooleanSupplier allowed;
    /// Creates the journal and runs its checkpoints.
    private final Execution.Pool background;

    private volatile @Nullable Journal journal;
    private long spentBytes;
    private int failures;
    private boolean creating;
    private boolean wiping;
    private boolean closed;

    /// @param allowed whether the journal may be created now; must not block
    DiskJournal(Storage storage, Path folder, SyncConfig config, Execution execution, BooleanSupplier allowed) {
        this.storage = storage;
        this.folder = folder;
        this.config = config;
        this.execution = execution;
        this.allowed = allowed;
        this.background = execution.pool(Execution.Job.SYNC, 1);
    }

    /// Returns whether the log's next sync should try the journal. Never waits for the disk.
    boolean admit(PartitionLog log) {
        if (config.journalBytes() == 0 || !Journal.suits(log)) {
            return false;
        }
        var open = journal;
        if (open == null) {
            countSmallSync();
        }
        return open != null && open.hasRoom();
    }

    private synchronized void countSmallSync() {
        spentBytes += SYNC_COST_BYTES;
        if (!creating && !closed && (spentBytes >> failures) >= config.journalBytes() && allowed.getAsBoolean()) {
            creating = true;
            background.execute(this::create);
        }
    }

    private void create() {
        var options = new Journal.Options(
                config.journalBytes(), config.shared(), execution.random().nextLong());
        try {
            journal = Journal.create(storage, folder, options, background);
        } catch (IOException e) {
            LOG.warn("{}: cannot create the journal; logs sync their own files meanwhile", folder, e);
            retryLater();
        }
    }

    private synchronized void retryLater() {
        creating = false;
        spentBytes = 0;
        failures++;
    }

    /// See [Journal#sync]. Only for logs that were admitted.
    List<WaitingLog> sync(List<WaitingLog> logs) {
        return Objects.requireNonNull(journal).sync(logs);
    }

    /// See [Journal#firstOffsets].
    Map<TopicPartition, Long> firstOffsets() {
        var open = journal;
        return open == null ? Map.of() : open.firstOffsets();
    }

    /// Wipes the journal in the background if that is needed, or if an earlier wipe is unfinished.
    synchronized void wipe(boolean isNeeded) {
        var open = journal;
        if (open != null
                && !closed
                && !wiping
                && (isNeeded || open.awaitsWipe() || open.firstOffsets().size() > PARTITIONS_MAX)) {
            wiping = true;
            background.execute(() -> {
                try {
                    open.wipe();
                } finally {
                    wiped();
                }
            });
        }
    }

    private synchronized void wiped() {
        wiping = false;
    }

    /// @param isIdle whether all syncs have ended; closing the file would otherwise wait for a hung disk
    void close(boolean isIdle) {
        synchronized (this) {
            closed = true;
        }
        background.shutdown();
        try {
            var open = isIdle && background.awaitEnd(CLOSE_MILLIS_MAX) ? journal : null;
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.warn("{}: the journal stays until the next start", folder, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
