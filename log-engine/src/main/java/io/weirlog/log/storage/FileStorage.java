package io.weirlog.log.storage;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The real file system.
///
/// Read-only files and notes share a bounded pool of open channels, so an idle log need not keep them open.
public final class FileStorage implements Storage {
    private static final Logger LOG = LoggerFactory.getLogger(FileStorage.class);

    /// The default size of that pool, for all logs together. Beyond it, files are closed and reopened on demand.
    public static final int REOPENED_FILES_MAX = 2048;

    private static final int COPIED_BYTES_MAX = 64 * 1024;
    private static final Path NULL_DEVICE = Path.of("/dev/null");
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 * 1024).asReadOnlyBuffer();

    static {
        SystemErrors.learn();
    }

    private final OpenChannels reopened;

    public FileStorage() {
        this(REOPENED_FILES_MAX);
    }

    public FileStorage(int reopenedFilesMax) {
        reopened = new OpenChannels(reopenedFilesMax);
    }

    @Override
    public ReadableFile openForRead(Path file) throws IOException {
        var channel = ReopenedChannel.open(reopened, file, READ);
        return new ChannelReader(file, channel, new CachedPages(channel));
    }

    @Override
    public void readUncached(Path file, long position, ByteBuffer target) throws IOException {
        if (!DirectIo.read(file, position, target)) {
            Storage.super.readUncached(file, position, target);
        }
    }

    @Override
    public WritableFile openForWrite(Path file) throws IOException {
        return new ChannelWriter(file, open(file, READ, WRITE, CREATE));
    }

    @Override
    public Note openNote(Path file) throws IOException {
        return new ChannelNote(ReopenedChannel.open(reopened, file, WRITE, CREATE));
    }

    @Override
    public boolean exists(Path file) {
        return Files.exists(file);
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        return Files.size(file);
    }

    @Override
    public OptionalLong lastModifiedMillis(Path file) throws IOException {
        return OptionalLong.of(Files.getLastModifiedTime(file).toMillis());
    }

    @Override
    public void trySetLastModified(Path file, long millis) {
        try {
            Files.setLastModifiedTime(file, FileTime.fromMillis(millis));
        } catch (IOException e) {
            LOG.debug("{} keeps its modification time", file, e);
        }
    }

    @Override
    public OptionalLong createdMillis(Path file) throws IOException {
        var attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return OptionalLong.of(attributes.creationTime().toMillis());
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (IOException e) {
            throw SystemLimitException.orSame(directory, e);
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, ATOMIC_MOVE, REPLACE_EXISTING);
    }

    @Override
    public void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (var channel = open(directory, READ)) {
            channel.force(true);
        }
    }

    @Override
    public Optional<FileSystemSync> fileSystemSync(Path directory) throws IOException {
        return LinuxFileSystemSync.open(directory);
    }

    private static FileChannel open(Path file, OpenOption... options) throws IOException {
        try {
            return FileChannel.open(file, options);
        } catch (IOException e) {
            throw SystemLimitException.orSame(file, e);
        }
    }

    private static MemorySegment map(Path file, FileChannel channel, FileChannel.MapMode mode, Arena arena, long bytes)
            throws IOException {
        try {
            return channel.map(mode, 0, bytes, arena);
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw SystemLimitException.orSame(file, e);
        }
    }

    private record ChannelReader(Path file, ReopenedChannel channel, CachedPages cached) implements ReadableFile {
        @Override
        public boolean isCached(long position, long count) {
            return cached.contain(position, position + count);
        }

        @Override
        public long sizeBytes() throws IOException {
            return channel.with(FileChannel::size);
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            var start = target.position();
            channel.with(current -> {
                while (target.hasRemaining()) {
                    if (current.read(target, position + target.position() - start) < 0) {
                        throw new EOFException(file + " ends before byte " + (position + target.limit() - start));
                    }
                }
                return 0L;
            });
        }

        /// `sendfile` to the null device reads the pages and touches none of their bytes. The device is opened each
        /// time, because an interrupt would close a shared channel.
        @Override
        public boolean tryLoad(long position, long count) {
            try (var discard = FileChannel.open(NULL_DEVICE, WRITE)) {
                long loaded = transferTo(position, count, discard);
                cached.loaded(position, position + loaded);
                return loaded == count;
            } catch (IOException e) {
                return false;
            }
        }

        /// The kernel sends the bytes straight from the page cache if the target is a JDK socket.
        @Override
        public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
            return channel.with(current -> {
                try {
                    return current.transferTo(position, count, target);
                } catch (ClosedByInterruptException e) {
                    // Some bytes may have been sent, so the call must not be retried.
                    throw new IOException("interrupted while " + file + " was sent", e);
                } catch (ClosedChannelException e) {
                    if (target.isOpen()) {
                        throw e;
                    }
                    throw new IOException("the receiver does not accept the bytes of " + file + " any more", e);
                } catch (IOException e) {
                    if (!SystemErrors.REFUSED_CALL.isIn(String.valueOf(e.getMessage()))) {
                        throw e;
                    }
                    return copy(current, position, count, target);
                }
            });
        }

        /// Serves where the kernel refuses `sendfile`, or `copy_file_range`, which the JDK tries first.
        private static long copy(FileChannel source, long position, long count, WritableByteChannel target)
                throws IOException {
            var chunk = ByteBuffer.allocate((int) Math.min(count, COPIED_BYTES_MAX));
            source.read(chunk, position);
            return target.write(chunk.flip());
        }

        @Override
        public MemorySegment map(Arena arena, long sizeBytes) throws IOException {
            return sizeBytes == 0
                    ? MemorySegment.NULL
                    : channel.with(
                            current -> FileStorage.map(file, current, FileChannel.MapMode.READ_ONLY, arena, sizeBytes));
        }

        @Override
        public void keepOpen() throws IOException {
            channel.keepOpen();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private record ChannelNote(ReopenedChannel channel) implements Note {
        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            channel.with(current -> {
                var rest = source.duplicate();
                while (rest.hasRemaining()) {
                    current.write(rest, position + rest.position() - source.position());
                }
                return 0L;
            });
            source.position(source.limit());
        }

        @Override
        public void syncData() throws IOException {
            channel.with(current -> {
                current.force(false);
                return 0L;
            });
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private static final class ChannelWriter implements WritableFile {
        private final Path file;
        private final FileChannel channel;
        /// The channel's position. Tracking it saves a seek for each sequential write.
        private long channelAt;
        /// Opened for the first write past the page cache.
        private @Nullable FileChannel direct;
        private boolean mayGoDirect = true;

        ChannelWriter(Path file, FileChannel channel) {
            this.file = file;
            this.channel = channel;
        }

        @Override
        public long sizeBytes() throws IOException {
            return channel.size();
        }

        @Override
        public void write(long position, ByteBuffer[] sources, int count) throws IOException {
            if (count == 1) {
                write(position, sources[0]);
                return;
            }
            if (position != channelAt) {
                channel.position(position);
            }
            channelAt = position;
            var first = 0;
            while (first < count) {
                channelAt += channel.write(sources, first, count - first);
                while (first < count && !sources[first].hasRemaining()) {
                    first++;
                }
            }
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            var start = source.position();
            while (source.hasRemaining()) {
                channel.write(source, position + source.position() - start);
            }
        }

        @Override
        public void syncData() throws IOException {
            channel.force(false);
        }

        @Override
        public void writeUncached(long position, ByteBuffer source) throws IOException {
            if (direct == null && mayGoDirect) {
                direct = DirectIo.open(file, WRITE);
            }
            var start = source.position();
            var open = direct;
            mayGoDirect = mayGoDirect && open != null && DirectIo.transfer(file, () -> open.write(source, position));
            write(position + source.position() - start, source);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            channel.truncate(sizeBytes);
            channelAt = Math.min(channelAt, sizeBytes);
        }

        @Override
        public MemorySegment map(Arena arena, long sizeBytes) throws IOException {
            takeRoom(sizeBytes);
            return FileStorage.map(file, channel, FileChannel.MapMode.READ_WRITE, arena, sizeBytes);
        }

        /// Allocates the blocks by writing zeros. A store into a mapped page for which the disk has no block raises a
        /// signal instead of an exception.
        private void takeRoom(long sizeBytes) throws IOException {
            var at = channel.size();
            while (at < sizeBytes) {
                var zeros = ZEROS.duplicate();
                zeros.limit((int) Math.min(zeros.capacity(), sizeBytes - at));
                at += channel.write(zeros, at);
            }
        }

        @Override
        public void close() throws IOException {
            try (var _ = direct) {
                channel.close();
            }
        }
    }
}
