package io.weirlog.log;

import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The small files that a log's owner has written and left to the next sync. Thread-safe. The lock is never held
/// during a sync, so the owner does not wait for one.
final class UnsyncedFiles {
    private final Storage storage;
    private final Set<Path> files = new LinkedHashSet<>();

    UnsyncedFiles(Storage storage) {
        this.storage = storage;
    }

    synchronized void add(Path file) {
        files.add(file);
    }

    synchronized List<Path> all() {
        return List.copyOf(files);
    }

    /// Forgets files whose bytes and names are durable.
    synchronized void synced(List<Path> durable) {
        durable.forEach(files::remove);
    }

    /// Deletes a file, whether or not it is unsynced. A concurrent [#sync] does not create it again.
    synchronized void delete(Path file) throws IOException {
        storage.delete(file);
        files.remove(file);
    }

    /// Syncs the files' bytes and returns the files. The caller syncs the directory, and then calls [#synced].
    List<Path> sync() throws IOException {
        var due = all();
        for (var file : due) {
            try (var written = openIfUnsynced(file)) {
                if (written != null) {
                    storage.syncSmall(file, written);
                }
            }
        }
        return due;
    }

    private synchronized Storage.@Nullable WritableFile openIfUnsynced(Path file) throws IOException {
        return files.contains(file) ? storage.openForWrite(file) : null;
    }
}
