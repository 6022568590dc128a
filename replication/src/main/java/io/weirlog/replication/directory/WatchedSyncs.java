package io.weirlog.replication.directory;

import io.weirlog.log.storage.IoAction;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A storage that records every failed sync of file data, from any caller.
public final class WatchedSyncs extends ForwardingStorage {
    private final FailedSyncs failures;

    public WatchedSyncs(Storage storage, FailedSyncs failures) {
        super(storage);
        this.failures = failures;
    }

    private void watched(IoAction sync) throws IOException {
        try {
            sync.run();
        } catch (IOException e) {
            // If the file could not be opened or was closed, the sync never reached the disk.
            if (!SystemLimitException.isCauseOf(e) && !(e instanceof ClosedChannelException)) {
                failures.note(e);
            }
            throw e;
        }
    }

    @Override
    public WritableFile openForWrite(Path file) throws IOException {
        return new WatchedFile(super.openForWrite(file));
    }

    @Override
    public void syncNew(Path directory, List<String> files) throws IOException {
        watched(() -> super.syncNew(directory, files));
    }

    @Override
    public Optional<FileSystemSync> fileSystemSync(Path directory) throws IOException {
        return super.fileSystemSync(directory).map(WatchedFileSystem::new);
    }

    private final class WatchedFileSystem implements FileSystemSync {
        private final FileSystemSync fileSystem;

        WatchedFileSystem(FileSystemSync fileSystem) {
            this.fileSystem = fileSystem;
        }

        @Override
        public void sync() throws IOException {
            watched(fileSystem::sync);
        }

        @Override
        public void close() throws IOException {
            fileSystem.close();
        }
    }

    private final class WatchedFile implements WritableFile {
        private final WritableFile file;

        WatchedFile(WritableFile file) {
            this.file = file;
        }

        @Override
        public void syncData() throws IOException {
            watched(file::syncData);
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void write(long position, ByteBuffer[] sources, int count) throws IOException {
            file.write(position, sources, count);
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            file.write(position, source);
        }

        @Override
        public void writeUncached(long position, ByteBuffer source) throws IOException {
            file.writeUncached(position, source);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public MemorySegment map(Arena arena, long sizeBytes) throws IOException {
            return file.map(arena, sizeBytes);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
