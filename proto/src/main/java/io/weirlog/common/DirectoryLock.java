package io.weirlog.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Keeps other processes out of a directory, by a lock on a file in it. The lock ends with [#close] or the process.
public final class DirectoryLock implements AutoCloseable {
    private final FileChannel channel;

    /// Opens the lock file, and creates it if it is missing. Takes no lock yet.
    public DirectoryLock(Path file) throws IOException {
        this.channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /// Returns false if another process holds the lock, or another part of this one.
    public boolean tryAcquire() throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
