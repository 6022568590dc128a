package io.weirlog.replication.trash;

import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.IoCall;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.ForwardingStorage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A storage that evicts from the [Trash] and repeats a write that has found its disk full. The regular eviction keeps
/// room ahead of the writers, but a burst or another program can take that room between two of its checks.
///
/// A failed sync is never repeated, because it may have dropped the pages (L6).
public final class EvictingStorage extends ForwardingStorage {
    private static final long STEP_BYTES = 16L << 20;

    private final Trash trash;
    private final Map<Path, TrashUpkeep> upkeeps = new ConcurrentHashMap<>();

    public EvictingStorage(Storage storage, Trash trash) {
        super(storage);
        this.trash = trash;
    }

    private <T> T call(Path file, IoCall<T> write) throws IOException {
        var mayRepeat = true;
        while (true) {
            try {
                return write.run();
            } catch (IOException e) {
                if (!mayRepeat || !DiskFull.isCauseOf(e)) {
                    throw e;
                }
                mayRepeat = evict(file);
                // Another thread may have evicted the rest since the failure, which is worth one more attempt.
                if (!mayRepeat && trash.onDiskOf(file).stream().noneMatch(TrashFolder::hasMadeRoom)) {
                    throw e;
                }
            }
        }
    }

    private void run(Path file, IoAction write) throws IOException {
        call(file, () -> {
            write.run();
            return true;
        });
    }

    /// Returns whether it has freed anything.
    private boolean evict(Path file) {
        for (var folder : trash.onDiskOf(file)) {
            var before = folder.bytes();
            folder.deleteDoomed();
            if (folder.bytes() == before && folder.evictableBytes() > 0) {
                upkeeps.computeIfAbsent(folder.root(), root -> new TrashUpkeep(trash, root))
                        .evict(STEP_BYTES);
            }
            if (folder.bytes() != before) {
                return true;
            }
        }
        return false;
    }

    @Override
    public WritableFile openForWrite(Path file) throws IOException {
        return new EvictingFile(file, call(file, () -> super.openForWrite(file)));
    }

    @Override
    public Note openNote(Path file) throws IOException {
        return new EvictingNote(file, call(file, () -> super.openNote(file)));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        run(directory, () -> super.createDirectories(directory));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        run(to, () -> super.rename(from, to));
    }

    private final class EvictingNote implements Note {
        private final Path path;
        private final Note note;

        EvictingNote(Path path, Note note) {
            this.path = path;
            this.note = note;
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            var start = source.position();
            run(path, () -> note.write(position, source.position(start)));
        }

        @Override
        public void syncData() throws IOException {
            note.syncData();
        }

        @Override
        public void close() throws IOException {
            note.close();
        }
    }

    private final class EvictingFile implements WritableFile {
        private final Path path;
        private final WritableFile file;

        EvictingFile(Path path, WritableFile file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public void write(long position, ByteBuffer[] sources, int count) throws IOException {
            var starts = new int[count];
            for (var i = 0; i < count; i++) {
                starts[i] = sources[i].position();
            }
            run(path, () -> {
                for (var i = 0; i < count; i++) {
                    sources[i].position(starts[i]);
                }
                file.write(position, sources, count);
            });
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            var start = source.position();
            run(path, () -> file.write(position, source.position(start)));
        }

        @Override
        public MemorySegment map(Arena arena, long sizeBytes) throws IOException {
            return call(path, () -> file.map(arena, sizeBytes));
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void syncData() throws IOException {
            file.syncData();
        }

        @Override
        public void writeUncached(long position, ByteBuffer source) throws IOException {
            var start = source.position();
            run(path, () -> file.writeUncached(position, source.position(start)));
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
