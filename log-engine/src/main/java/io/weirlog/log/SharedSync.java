package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Makes many logs of one file system durable with one call to the disk.
///
/// A failure poisons every log that the call was to cover (L6) and makes this object unusable. Other logs may have lost
/// bytes too, and no later call would report that. Syncs of single files still would.
public final class SharedSync implements Closeable {
    private final Storage.FileSystemSync fileSystem;
    private volatile boolean broken;

    private SharedSync(Storage.FileSystemSync fileSystem) {
        this.fileSystem = fileSystem;
    }

    /// A log that waits for a sync. It receives the outcome exactly once.
    public interface Waiter {
        PartitionLog log();

        /// @param end everything before this offset is durable, at least what was in the log before the sync began
        void synced(Offset end);

        void failed(IOException failure);
    }

    private record Begun(Waiter waiter, LogSyncer syncer, LogSyncer.Covered covered) {}

    /// Opens a shared sync for the logs below a directory. Call it before any of them is opened. Returns empty if each
    /// log must sync its own files.
    public static Optional<SharedSync> open(Storage storage, Path directory) throws IOException {
        return storage.fileSystemSync(directory).map(SharedSync::new);
    }

    /// Returns false once a sync has failed.
    public boolean isUsable() {
        return !broken;
    }

    /// Covers what was appended before the call to all the waiters' logs, and perhaps more. One call at a time.
    public void sync(List<? extends Waiter> waiters) {
        var begun = new ArrayList<Begun>(waiters.size());
        for (var waiter : waiters) {
            attempt(waiter, () -> begin(waiter, begun));
        }
        if (!syncFor(begun)) {
            return;
        }
        // L7: a replaced file needs one sync before its rename and one after it. Only its own log waits for the second.
        begun.stream().filter(one -> one.covered().checksums().isEmpty()).forEach(SharedSync::end);
        var renamed = new ArrayList<Begun>();
        for (var one : begun) {
            one.covered()
                    .checksums()
                    .ifPresent(staged -> attempt(one.waiter(), () -> {
                        one.syncer().installShared(staged);
                        renamed.add(one);
                    }));
        }
        if (syncFor(renamed)) {
            renamed.forEach(SharedSync::end);
        }
    }

    /// Returns false if no log is left to answer.
    private boolean syncFor(List<Begun> begun) {
        if (begun.isEmpty()) {
            return false;
        }
        try {
            if (broken) {
                throw new IOException("the file system has failed before");
            }
            fileSystem.sync();
            return true;
        } catch (IOException e) {
            broken = true;
            begun.forEach(one -> one.waiter().failed(one.syncer().failShared(e)));
            return false;
        }
    }

    private static void begin(Waiter waiter, List<Begun> begun) throws IOException {
        var log = waiter.log();
        var covered = log.syncer().beginShared();
        if (covered.isPresent()) {
            begun.add(new Begun(waiter, log.syncer(), covered.get()));
        } else {
            waiter.synced(log.syncedOffset());
        }
    }

    private static void end(Begun begun) {
        attempt(begun.waiter(), () -> begun.waiter().synced(begun.syncer().endShared(begun.covered())));
    }

    /// A poisoned or closed log fails only its own waiter.
    private static void attempt(Waiter waiter, IoAction step) {
        try {
            step.run();
        } catch (IOException e) {
            waiter.failed(e);
        } catch (IllegalStateException e) {
            waiter.failed(new IOException(e));
        }
    }

    @Override
    public void close() throws IOException {
        fileSystem.close();
    }
}
