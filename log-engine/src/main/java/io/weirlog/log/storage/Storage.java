package io.weirlog.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/// The file system operations that a log needs.
///
/// Syncing a file's bytes and syncing the names in a directory are separate calls, because a file system keeps them
/// apart: a new, renamed or deleted file is durable only after [#syncDirectory] of its directory.
///
/// Every method that opens a file or directory throws [SystemLimitException] when file descriptors run out. Such a call
/// has no effect.
public interface Storage {
    /// The most bytes that one transfer copies through this process when zero-copy is unavailable.
    int TRANSFER_BYTES_MAX = 64 * 1024;

    /// @throws java.nio.file.NoSuchFileException if there is no such file
    ReadableFile openForRead(Path file) throws IOException;

    /// Reads from the device, neither using nor filling the page cache, where the file system can do that. It needs
    /// `position` and the target's address and length to be multiples of its block size; otherwise the cache is
    /// used. The target stays partly empty if the file ends.
    ///
    /// @throws java.nio.file.NoSuchFileException if there is no such file
    default void readUncached(Path file, long position, ByteBuffer target) throws IOException {
        try (var in = openForRead(file)) {
            var bytes = Math.clamp(in.sizeBytes() - position, 0, target.remaining());
            if (bytes > 0) {
                in.read(position, target.slice(target.position(), bytes));
                target.position(target.position() + bytes);
            }
        }
    }

    /// Opens a file for writing, and creates it if necessary.
    WritableFile openForWrite(Path file) throws IOException;

    /// Opens a small file of which a write may be lost without harm, and makes it if it is not there.
    default Note openNote(Path file) throws IOException {
        var opened = openForWrite(file);
        return new Note() {
            @Override
            public void write(long position, ByteBuffer source) throws IOException {
                opened.write(position, source);
            }

            @Override
            public void syncData() throws IOException {
                opened.syncData();
            }

            @Override
            public void close() throws IOException {
                opened.close();
            }
        };
    }

    boolean exists(Path file);

    /// @throws java.nio.file.NoSuchFileException if there is no such file
    long sizeBytes(Path file) throws IOException;

    /// Returns a file's modification time in milliseconds since 1970; empty if it is unknown.
    default OptionalLong lastModifiedMillis(Path file) throws IOException {
        return OptionalLong.empty();
    }

    /// Sets a file's modification time. If the system refuses, the file keeps the time of its own last write.
    default void trySetLastModified(Path file, long millis) {}

    /// Returns a file's creation time, or a later time, in milliseconds since 1970; empty if it is unknown.
    default OptionalLong createdMillis(Path file) throws IOException {
        return lastModifiedMillis(file);
    }

    /// The names of all entries of a directory, sorted.
    List<String> list(Path directory) throws IOException;

    void createDirectories(Path directory) throws IOException;

    /// Renames atomically; a file at `to` is replaced.
    void rename(Path from, Path to) throws IOException;

    /// Deletes a file or an empty directory; does nothing if it is not there.
    void delete(Path file) throws IOException;

    void syncDirectory(Path directory) throws IOException;

    /// Opens or loads the indexes of a segment, on a thread that may wait for the file's disk. The caller must hold no
    /// lock that the call takes.
    default <T> T readIndexes(Path file, IoCall<T> call) throws IOException {
        return call.run();
    }

    /// Returns the registry that limits this storage's mapped indexes.
    default MappedIndexes mappedIndexes() {
        return MappedIndexes.OF_PROCESS;
    }

    /// Makes a small file durable that was written as a whole; many threads may do so at once.
    default void syncSmall(Path file, WritableFile written) throws IOException {
        written.syncData();
    }

    /// Makes a new directory durable: its own name, the names in it, and the bytes of some of its files; many threads
    /// may do so at once.
    default void syncNew(Path directory, List<String> files) throws IOException {
        for (var file : files) {
            try (var written = openForWrite(directory.resolve(file))) {
                written.syncData();
            }
        }
        syncDirectory(directory);
        syncDirectory(SmallFiles.directoryOf(directory));
    }

    /// Opens a sync of the directory's whole file system, which is cheaper than syncing many files one by one. Returns
    /// empty if the system has none that reports every failure. It reports only failures since it was opened, so
    /// open it before the first write that it must cover.
    default Optional<FileSystemSync> fileSystemSync(Path directory) throws IOException {
        return Optional.empty();
    }

    interface FileSystemSync extends Closeable {
        /// Makes all earlier writes, sizes and names durable. After an exception their state is unknown, even if a
        /// later call succeeds.
        void sync() throws IOException;
    }

    /// Positional reads from any thread. An interrupted thread does not close the file for the others.
    interface ReadableFile extends Closeable {
        long sizeBytes() throws IOException;

        /// Fills the target's remaining bytes from `position` on.
        ///
        /// @throws java.io.EOFException if the file ends before
        void read(long position, ByteBuffer target) throws IOException;

        /// Sends up to `count` bytes from `position` on to a channel, which may take fewer.
        ///
        /// @return how many it took
        default long transferTo(long position, long count, WritableByteChannel target) throws IOException {
            var chunk = ByteBuffer.allocateDirect((int) Math.min(count, TRANSFER_BYTES_MAX));
            read(position, chunk);
            return target.write(chunk.flip());
        }

        /// Returns whether these bytes can be read without waiting for the disk. The answer may be a second old.
        default boolean isCached(long position, long count) {
            return true;
        }

        /// Brings bytes into the page cache without copying them.
        ///
        /// @return false if that failed or is not supported
        default boolean tryLoad(long position, long count) throws IOException {
            return false;
        }

        /// Sets the listener that gets the position of each read that has to wait for the disk.
        default void onColdRead(LongConsumer listener) {}

        /// Memory-maps the first `sizeBytes` of the file until the arena is closed. The file must not be
        /// truncated meanwhile.
        MemorySegment map(Arena arena, long sizeBytes) throws IOException;

        /// Keeps the file readable even if it is later renamed, replaced or unlinked.
        default void keepOpen() throws IOException {}
    }

    /// A small file in which a lost write is harmless. One writer at a time; the file may be closed between calls.
    interface Note extends Closeable {
        void write(long position, ByteBuffer source) throws IOException;

        /// Syncs the writes since the last call, on a best-effort basis.
        void syncData() throws IOException;
    }

    /// One writer at a time; [#syncData] may be called by another thread meanwhile. After an exception nothing is
    /// known of the file's end.
    interface WritableFile extends Closeable {
        long sizeBytes() throws IOException;

        /// Writes the remaining bytes of the first `count` sources one after the other, from `position` on.
        void write(long position, ByteBuffer[] sources, int count) throws IOException;

        void write(long position, ByteBuffer source) throws IOException;

        /// Makes all bytes and the size durable.
        void syncData() throws IOException;

        /// As [#write(long, ByteBuffer)] for whole blocks, but past the page cache if possible. That needs a direct
        /// buffer whose address is aligned like the blocks. The bytes still need [#syncData].
        default void writeUncached(long position, ByteBuffer source) throws IOException {
            write(position, source);
        }

        void truncate(long sizeBytes) throws IOException;

        /// The first `sizeBytes` of the file as writable memory until the arena is closed; extends the file by
        /// zeros.
        MemorySegment map(Arena arena, long sizeBytes) throws IOException;
    }
}
