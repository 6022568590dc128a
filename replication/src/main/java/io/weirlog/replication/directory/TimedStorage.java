package io.weirlog.replication.directory;

import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.IoCall;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A storage whose reads, writes and syncs are known to the [DiskWatch] of their data directory.
///
/// A sync may have gigabytes to write, as when a segment of a topic with `durability=page-cache` is closed. It gets
/// the time that a slow but sound disk needs for the bytes written since the last sync.
public final class TimedStorage extends ForwardingStorage {
    private static final long BYTES_PER_MILLI_MIN = 16 << 10;
    private static final long ALLOWANCE_MILLIS_MAX = 60_000;

    private final Function<Path, Optional<DiskWatch>> watches;
    private final Map<DiskWatch, LongAdder> writtenBytes = new ConcurrentHashMap<>();

    /// @param watches finds the watch for a file or directory; a path without one is not timed
    public TimedStorage(Storage storage, Function<Path, Optional<DiskWatch>> watches) {
        super(storage);
        this.watches = watches;
    }

    private static long allowanceMillis(long bytes) {
        return Math.min(ALLOWANCE_MILLIS_MAX, bytes / BYTES_PER_MILLI_MIN);
    }

    private static void timed(DiskWatch watch, long bytes, IoAction action) throws IOException {
        try (var _ = watch.begin(allowanceMillis(bytes))) {
            action.run();
        }
    }

    private void timed(Path path, IoAction action) throws IOException {
        var watch = watches.apply(path);
        if (watch.isPresent()) {
            timed(watch.get(), 0, action);
        } else {
            action.run();
        }
    }

    private <T> T opened(Path path, IoCall<T> open, BiFunction<DiskWatch, T, T> wrap) throws IOException {
        var watch = watches.apply(path);
        if (watch.isEmpty()) {
            return open.run();
        }
        try (var _ = watch.get().begin(0)) {
            return wrap.apply(watch.get(), open.run());
        }
    }

    private LongAdder writtenBytes(DiskWatch watch) {
        return writtenBytes.computeIfAbsent(watch, _ -> new LongAdder());
    }

    @Override
    public ReadableFile openForRead(Path file) throws IOException {
        return opened(file, () -> super.openForRead(file), TimedReader::new);
    }

    @Override
    public void readUncached(Path file, long position, ByteBuffer target) throws IOException {
        timed(file, () -> super.readUncached(file, position, target));
    }

    @Override
    public WritableFile openForWrite(Path file) throws IOException {
        return opened(file, () -> super.openForWrite(file), TimedFile::new);
    }

    @Override
    public Note openNote(Path file) throws IOException {
        return opened(file, () -> super.openNote(file), TimedNote::new);
    }

    @Override
    public Optional<FileSystemSync> fileSystemSync(Path directory) throws IOException {
        return opened(
                directory,
                () -> super.fileSystemSync(directory),
                (watch, found) -> found.map(sync -> new TimedFileSystem(watch, sync)));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        timed(directory, () -> super.syncDirectory(directory));
    }

    @Override
    public void syncNew(Path directory, List<String> files) throws IOException {
        timed(directory, () -> super.syncNew(directory, files));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        timed(directory, () -> super.createDirectories(directory));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        timed(to, () -> super.rename(from, to));
    }

    private record TimedReader(DiskWatch watch, ReadableFile file) implements ReadableFile {
        @Override
        public boolean isCached(long position, long count) {
            return file.isCached(position, count);
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            try (var _ = watch.begin(allowanceMillis(target.remaining()))) {
                file.read(position, target);
            }
        }

        @Override
        public boolean tryLoad(long position, long count) throws IOException {
            try (var _ = watch.begin(allowanceMillis(count))) {
                return file.tryLoad(position, count);
            }
        }

        /// The transports' sockets never block, so a slow client is not charged to the disk.
        @Override
        public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
            try (var _ = watch.begin(allowanceMillis(count))) {
                return file.transferTo(position, count, target);
            }
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public MemorySegment map(Arena arena, long sizeBytes) throws IOException {
            return file.map(arena, sizeBytes);
        }

        @Override
        public void keepOpen() throws IOException {
            file.keepOpen();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    private record TimedNote(DiskWatch watch, Note note) implements Note {
        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            timed(watch, 0, () -> note.write(position, source));
        }

        @Override
        public void syncData() throws IOException {
            timed(watch, 0, note::syncData);
        }

        @Override
        public void close() throws IOException {
            note.close();
        }
    }

    private final class TimedFileSystem implements FileSystemSync {
        private final DiskWatch watch;
        private final FileSystemSync fileSystem;
        private final AtomicLong syncedBytes = new AtomicLong();

        TimedFileSystem(DiskWatch watch, FileSystemSync fileSystem) {
            this.watch = watch;
            this.fileSystem = fileSystem;
        }

        @Override
        public void sync() throws IOException {
            long written = writtenBytes(watch).sum();
            timed(watch, Math.max(0, written - syncedBytes.getAndSet(written)), fileSystem::sync);
        }

        @Override
        public void close() throws IOException {
            fileSystem.close();
        }
    }

    private final class TimedFile implements WritableFile {
        private final DiskWatch watch;
        private final WritableFile file;
        private final LongAdder ofDirectory;
        private final AtomicLong unsyncedBytes = new AtomicLong();

        TimedFile(DiskWatch watch, WritableFile file) {
            this.watch = watch;
            this.file = file;
            this.ofDirectory = writtenBytes(watch);
        }

        private long noted(long bytes) {
            unsyncedBytes.addAndGet(bytes);
            ofDirectory.add(bytes);
            return bytes;
        }

        @Override
        public void write(long position, ByteBuffer[] sources, int count) throws IOException {
            long bytes = 0;
            for (int i = 0; i < count; i++) {
                bytes += sources[i].remaining();
            }
            timed(watch, noted(bytes), () -> file.write(position, sources, count));
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            timed(watch, noted(source.remaining()), () -> file.write(position, source));
        }

        @Override
        public void syncData() throws IOException {
            timed(watch, unsyncedBytes.getAndSet(0), file::syncData);
        }

        @Override
        public void writeUncached(long position, ByteBuffer source) throws IOException {
            timed(watch, noted(source.remaining()), () -> file.writeUncached(position, source));
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            timed(watch, 0, () -> file.truncate(sizeBytes));
        }

        @Override
        public MemorySegment map(Arena arena, long sizeBytes) throws IOException {
            try (var _ = watch.begin(allowanceMillis(sizeBytes))) {
                return file.map(arena, sizeBytes);
            }
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
