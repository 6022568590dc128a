package io.weirlog.kafka.network;

import io.netty.channel.FileRegion;
import io.netty.util.AbstractReferenceCounted;
import io.weirlog.log.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/// Sends a log slice over a connection without TLS, straight from its file.
final class SliceRegion extends AbstractReferenceCounted implements FileRegion {
    private final LogSlice slice;
    private long transferred;

    /// Takes the slice over.
    SliceRegion(LogSlice slice) {
        this.slice = slice;
    }

    @Override
    public long position() {
        return 0;
    }

    @Override
    public long count() {
        return slice.length();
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
        var sent = slice.transferTo((int) position, target);
        if (sent == 0) {
            // The target is full, or the file has been shortened: then this fails, and the connection ends. It
            // would try for ever otherwise.
            slice.copyTo((int) position, ByteBuffer.allocate(1));
        }
        transferred += sent;
        return sent;
    }

    @Override
    protected void deallocate() {
        slice.close();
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
