package io.weirlog.server.network;

import io.netty.channel.FileRegion;
import io.netty.util.AbstractReferenceCounted;
import io.weirlog.log.LogSlice;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;

/// Sends a log slice over a connection without TLS, straight from its file.
public final class SliceRegion extends AbstractReferenceCounted implements FileRegion {
    private final Source source;
    private final int start;
    private final int count;
    private final Runnable release;
    private long transferred;

    /// See [LogSlice#transferTo].
    interface Source {
        long transferTo(int from, int count, WritableByteChannel target) throws IOException;
    }

    /// Takes ownership of the slice.
    public SliceRegion(LogSlice slice) {
        this(slice::transferTo, 0, slice.length(), slice::close);
    }

    SliceRegion(Source source, int start, int count, Runnable release) {
        this.source = source;
        this.start = start;
        this.count = count;
        this.release = release;
    }

    @Override
    public long position() {
        return 0;
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public long transferred() {
        return transferred;
    }

    @Override
    @Deprecated
    public long transfered() {
        return transferred;
    }

    /// @throws io.weirlog.log.UnreadableLogException if the file cannot be read, or ends before the slice
    @Override
    public long transferTo(WritableByteChannel target, long position) throws IOException {
        if (position == count()) {
            return 0;
        }
        var sent = source.transferTo(start + (int) position, count - (int) position, target);
        transferred += sent;
        return sent;
    }

    @Override
    protected void deallocate() {
        release.run();
    }

    @Override
    public SliceRegion retain() {
        super.retain();
        return this;
    }

    @Override
    public SliceRegion retain(int increment) {
        super.retain(increment);
        return this;
    }

    @Override
    public SliceRegion touch() {
        return this;
    }

    @Override
    public SliceRegion touch(Object hint) {
        return this;
    }
}
