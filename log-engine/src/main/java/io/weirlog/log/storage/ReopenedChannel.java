package io.weirlog.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/// A file whose channel is reopened when another thread's interrupt or an eviction ([OpenChannels]) has closed it. An
/// interrupted thread completes its call and keeps its interrupt status.
///
/// A write error may go unreported if the channel is closed before the next sync. So use this class only for reads, and
/// for files in which a lost write is harmless.
public final class ReopenedChannel implements Closeable {
    private static final AtomicIntegerFieldUpdater<ReopenedChannel> USERS =
            AtomicIntegerFieldUpdater.newUpdater(ReopenedChannel.class, "users");

    private final OpenChannels all;
    private final Path file;
    private final Set<OpenOption> options;
    private volatile @Nullable FileChannel channel;
    private volatile boolean used;
    /// The number of threads within [#with].
    private volatile int users;

    private boolean keptOpen;
    private boolean closed;

    /// The identity of a file that is kept open. Its name may pass to another file.
    private @Nullable Object keptKey;

    public interface Use<T extends @Nullable Object> {
        T apply(FileChannel channel) throws IOException;
    }

    private ReopenedChannel(OpenChannels all, Path file, Set<OpenOption> options) {
        this.all = all;
        this.file = file;
        this.options = options;
    }

    public static ReopenedChannel open(OpenChannels all, Path file, OpenOption... options) throws IOException {
        var opened = new ReopenedChannel(all, file, Set.of(options));
        opened.channel();
        return opened;
    }

    /// Runs `use` on an open channel. It is rerun if the channel closes meanwhile, so it must be safe to repeat.
    public <T extends @Nullable Object> T with(Use<T> use) throws IOException {
        var interrupted = false;
        USERS.incrementAndGet(this);
        try {
            while (true) {
                var current = channel();
                try {
                    return use.apply(current);
                } catch (ClosedByInterruptException e) {
                    interrupted = Thread.interrupted();
                } catch (ClosedChannelException e) {
                    // Another thread's interrupt or an eviction closed the channel.
                    checkOpen(e);
                }
            }
        } finally {
            USERS.decrementAndGet(this);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private FileChannel channel() throws IOException {
        if (!used) {
            used = true;
        }
        var current = channel;
        return current != null && current.isOpen() ? current : reopen();
    }

    private FileChannel reopen() throws IOException {
        CachedReads.beforeOpen();
        FileChannel opened;
        boolean counts;
        synchronized (this) {
            var current = channel;
            if (current != null && current.isOpen()) {
                return current; // Another thread has already reopened the channel.
            }
            checkOpen(new ClosedChannelException());
            try {
                opened = FileChannel.open(file, options);
            } catch (IOException e) {
                throw hasLostName() ? new ClosedChannelException() : SystemLimitException.orSame(file, e);
            }
            if (hasLostName()) {
                opened.close();
                throw new ClosedChannelException();
            }
            channel = opened;
            counts = !keptOpen;
        }
        if (counts) {
            all.opened(this);
        }
        return opened;
    }

    private boolean hasLostName() {
        return keptKey != null && !keptKey.equals(fileKey());
    }

    private @Nullable Object fileKey() {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }

    private synchronized void checkOpen(ClosedChannelException otherwise) throws ClosedChannelException {
        if (closed) {
            throw otherwise;
        }
    }

    /// Returns whether the channel is in use, or was used since the last call.
    boolean wasUsed() {
        var was = used || users > 0;
        used = false;
        return was;
    }

    /// Closes the channel until its next use, unless it is kept open.
    synchronized void closeForNow() throws IOException {
        var current = channel;
        if (!keptOpen && current != null) {
            channel = null;
            current.close();
        }
    }

    /// Exempts the channel from eviction until [#close], so that the file may be renamed or unlinked. After
    /// that, an interrupt closes the channel for good.
    public void keepOpen() throws IOException {
        synchronized (this) {
            if (!keptOpen) {
                keptKey = fileKey();
            }
            keptOpen = true;
        }
        all.closed(this);
        channel();
    }

    @Override
    public void close() throws IOException {
        all.closed(this);
        synchronized (this) {
            closed = true;
            var current = channel;
            if (current != null) {
                current.close();
            }
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
