package io.weirlog.log.store;

import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.IoCall;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.store.StoreException.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Stores each object as a file whose path is its key. Several processes may share the folder.
///
/// A put writes and syncs a file in `.incoming`, renames it, and syncs the directories above it (L7). The root must
/// exist, like a bucket. Calls have no deadline: they take as long as the file system does.
public final class FolderStore implements ObjectStore {
    /// The first put creates this directory, and all later ones must be able to write there.
    public static final String INCOMING = ".incoming";

    private static final int PAGE_ENTRIES_MAX = 1000;
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int RENAME_ATTEMPTS_MAX = 8;
    private static final long ABANDONED_MILLIS = Duration.ofDays(1).toMillis();

    private final Storage storage;
    private final Path root;
    private final Path incoming;

    public FolderStore(Storage storage, Path root) {
        this.storage = storage;
        this.root = root.toAbsolutePath();
        this.incoming = this.root.resolve(INCOMING);
    }

    @Override
    public void put(String key, Body body) throws IOException {
        var file = root.resolve(ObjectKeys.checked(key));
        requireRoot();
        var temporary = incoming.resolve(UUID.randomUUID().toString());
        run(() -> storage.createDirectories(incoming));
        try {
            try (var out = new FileSink(call(() -> storage.openForWrite(temporary)))) {
                run(() -> deleteAbandoned(temporary));
                body.writeTo(out);
                run(out.file::syncData);
            }
            run(() -> publish(temporary, file));
        } catch (IOException | RuntimeException e) {
            try {
                storage.delete(temporary);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    /// Deletes the files of crashed puts. The current time comes from `fresh`, because a file server has its own clock.
    private void deleteAbandoned(Path fresh) throws IOException {
        long nowMillis = storage.lastModifiedMillis(fresh).orElse(0);
        for (var name : storage.list(incoming)) {
            var file = incoming.resolve(name);
            try {
                if (nowMillis - storage.lastModifiedMillis(file).orElse(nowMillis) > ABANDONED_MILLIS) {
                    storage.delete(file);
                }
            } catch (NoSuchFileException _) {
                // The put that owned this file has just finished.
            }
        }
    }

    private void publish(Path temporary, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                requireRoot();
                storage.createDirectories(SmallFiles.directoryOf(file));
                storage.rename(temporary, file);
                break;
            } catch (NoSuchFileException e) {
                // A delete may have removed the empty directory between the two calls.
                if (attempt == RENAME_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
        for (var path = file; !path.equals(root); path = SmallFiles.directoryOf(path)) {
            storage.syncDirectory(SmallFiles.directoryOf(path));
        }
    }

    @Override
    public long get(String key, long position, long bytesMax, OutputStream sink) throws IOException {
        try (var in = call(() -> open(key))) {
            long bytes = Math.clamp(call(in::sizeBytes) - position, 0, bytesMax);
            var chunk = ByteBuffer.allocate((int) Math.min(bytes, CHUNK_BYTES));
            for (long copied = 0; copied < bytes; copied += chunk.limit()) {
                long from = position + copied;
                chunk.clear().limit((int) Math.min(bytes - copied, CHUNK_BYTES));
                run(() -> in.read(from, chunk));
                sink.write(chunk.array(), 0, chunk.limit());
            }
            return bytes;
        }
    }

    private Storage.ReadableFile open(String key) throws IOException {
        try {
            return storage.openForRead(root.resolve(ObjectKeys.checked(key)));
        } catch (NoSuchFileException _) {
            requireRoot();
            throw StoreException.missing(key);
        }
    }

    @Override
    public Page list(String folder, Optional<String> token) throws IOException {
        return call(() -> page(ObjectKeys.checkedFolder(folder), token.orElse("")));
    }

    private Page page(String folder, String after) throws IOException {
        var keys = names(root.resolve(folder)).orElse(List.of()).stream()
                .map(name -> folder + name)
                .filter(key -> key.compareTo(after) > 0 && ObjectKeys.isValid(key))
                .limit(PAGE_ENTRIES_MAX)
                .toList();
        var objects = new ArrayList<Entry>();
        var folders = new ArrayList<String>();
        for (var key : keys) {
            try {
                if (names(root.resolve(key)).isPresent()) {
                    folders.add(key + "/");
                } else {
                    objects.add(new Entry(key, storage.sizeBytes(root.resolve(key))));
                }
            } catch (NoSuchFileException _) {
                // The object has just been deleted.
            }
        }
        requireRoot();
        return new Page(
                objects, folders, keys.size() < PAGE_ENTRIES_MAX ? Optional.empty() : Optional.of(keys.getLast()));
    }

    /// Returns empty if the path is not a directory.
    private Optional<List<String>> names(Path path) throws IOException {
        try {
            return Optional.of(storage.list(path));
        } catch (NoSuchFileException | NotDirectoryException _) {
            return Optional.empty();
        }
    }

    @Override
    public void delete(String key) throws IOException {
        var file = root.resolve(ObjectKeys.checked(key));
        requireRoot();
        run(() -> deleteWithEmptyParents(file));
    }

    private void deleteWithEmptyParents(Path file) throws IOException {
        try {
            storage.delete(file);
            storage.syncDirectory(SmallFiles.directoryOf(file));
            for (var path = SmallFiles.directoryOf(file); !path.equals(root); path = SmallFiles.directoryOf(path)) {
                storage.delete(path);
            }
        } catch (DirectoryNotEmptyException | NoSuchFileException _) {
            // The directory is still needed, or another delete has removed it.
        }
    }

    private void requireRoot() throws StoreException {
        if (!storage.exists(root)) {
            throw new StoreException(Kind.REFUSED, "the folder " + root + " does not exist");
        }
    }

    /// Translates the failures of the folder. Those of a caller's body or sink must not pass through here.
    private <T> T call(IoCall<T> call) throws StoreException {
        try {
            return call.run();
        } catch (StoreException e) {
            throw e;
        } catch (AccessDeniedException e) {
            throw new StoreException(Kind.REFUSED, "this user has no permission for " + e.getFile(), e);
        } catch (IOException e) {
            throw DiskFull.isCauseOf(e)
                    ? new StoreException(Kind.REFUSED, "the disk of the folder " + root + " is full", e)
                    : new StoreException(Kind.RETRIABLE, "the folder " + root + " failed: " + e, e);
        }
    }

    private void run(IoAction action) throws StoreException {
        var _ = call(() -> {
            action.run();
            return true;
        });
    }

    private final class FileSink extends OutputStream {
        private final Storage.WritableFile file;
        private long position;

        FileSink(Storage.WritableFile file) {
            this.file = file;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            run(() -> file.write(position, ByteBuffer.wrap(bytes, offset, length)));
            position += length;
        }

        @Override
        public void close() throws IOException {
            run(file::close);
        }
    }
}
