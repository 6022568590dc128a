package io.weirlog.replication.directory;

import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.IoCall;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.execution.ReadPool;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A storage that keeps waits for a disk away from threads that serve many clients.
///
/// ```
/// the reader                 cached bytes    other bytes
/// within CachedReads.only    reads itself    gets a ColdReadException
/// a virtual thread           reads itself    parks while the disk's pool reads
/// any other thread           reads itself    reads itself
/// ```
///
/// It must wrap a [TimedStorage], and not the reverse: the time in a queue does not show that a disk hangs.
public final class ReadPools extends ForwardingStorage implements AutoCloseable {
    /// More reads at once would only lengthen the device's queue, in which the syncs of appends wait too.
    static final int RECORD_THREADS = 8;

    private static final int INDEX_THREADS = 4;
    private static final Duration QUEUED_MAX = Duration.ofSeconds(30);

    private final List<Disk> disks;

    /// Indexes have their own pool, because readers of fresh records must open them again after each roll.
    private record Disk(Path folder, ReadPool records, ReadPool indexes) {}

    /// @param folders each gets its own pools; files elsewhere are read by the calling thread
    public ReadPools(Storage storage, Collection<Path> folders) {
        super(storage);
        disks = folders.stream()
                .map(folder -> new Disk(
                        folder, new ReadPool(RECORD_THREADS, QUEUED_MAX), new ReadPool(INDEX_THREADS, QUEUED_MAX)))
                .toList();
    }

    private Optional<Disk> diskOf(Path file) {
        return disks.stream().filter(disk -> file.startsWith(disk.folder())).findFirst();
    }

    @Override
    public <T> T readIndexes(Path file, IoCall<T> call) throws IOException {
        var disk = diskOf(file);
        return CachedReads.mayBlock() || disk.isEmpty()
                ? call.run()
                : disk.get().indexes().await(call);
    }

    @Override
    public ReadableFile openForRead(Path file) throws IOException {
        var opened = super.openForRead(file);
        return diskOf(file)
                .<ReadableFile>map(disk -> new Reader(disk.records(), opened))
                .orElse(opened);
    }

    @Override
    public void close() {
        for (var disk : disks) {
            disk.records().close();
            disk.indexes().close();
        }
    }

    private static final class Reader implements ReadableFile {
        private final ReadPool pool;
        private final ReadableFile file;
        private volatile @Nullable LongConsumer coldReads;

        Reader(ReadPool pool, ReadableFile file) {
            this.pool = pool;
            this.file = file;
        }

        @Override
        public void onColdRead(LongConsumer listener) {
            coldReads = listener;
        }

        /// The listener comes first, because other readers find the bytes in the cache as soon as they are loaded.
        private <T> T load(long position, IoCall<T> read) throws IOException {
            IoCall<T> noted = () -> {
                Optional.ofNullable(coldReads).ifPresent(listener -> listener.accept(position));
                return read.run();
            };
            return CachedReads.mayBlock() ? noted.run() : pool.await(noted);
        }

        /// Whether it makes no difference where the bytes come from, which spares the question to the kernel.
        private boolean isIndifferent() {
            return coldReads == null && CachedReads.mayBlock();
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            if (isIndifferent() || file.isCached(position, target.remaining())) {
                file.read(position, target);
            } else {
                var _ = load(position, () -> {
                    file.read(position, target);
                    return target;
                });
            }
        }

        @Override
        public boolean tryLoad(long position, long count) throws IOException {
            if (file.isCached(position, count)) {
                // The answer may be a second old, and a thread that may wait should be sure.
                return !CachedReads.mayBlock() || file.tryLoad(position, count);
            }
            return load(position, () -> file.tryLoad(position, count));
        }

        @Override
        public boolean isCached(long position, long count) {
            return file.isCached(position, count);
        }

        /// Only a socket's own thread may send, so its reader must have loaded the bytes.
        @Override
        public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
            return file.transferTo(position, count, target);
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
}
