package io.weirlog.kafka.api;

import io.netty.buffer.ByteBuf;
import io.netty.util.AbstractReferenceCounted;
import io.netty.util.ReferenceCounted;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/// The bytes of one request, without their length. A handler that keeps a part of them retains the whole frame. The
/// memory is freed by the last release.
public final class Frame extends AbstractReferenceCounted {
    private final ByteBuf bytes;
    private final Runnable leave;
    private final AtomicBoolean needed = new AtomicBoolean(true);

    /// @param bytes the frame takes ownership of this buffer
    /// @param leave returns the frame's reservation to the request memory
    public Frame(ByteBuf bytes, Runnable leave) {
        this.bytes = bytes;
        this.leave = leave;
    }

    /// A view of all bytes, which may be written to.
    public ByteBuffer buffer() {
        return bytes.nioBuffer();
    }

    public int length() {
        return bytes.readableBytes();
    }

    /// Releases the connection's own reference, once: when the request is answered, or earlier if the answer may take
    /// long and the request has been read completely.
    public void letGo() {
        if (needed.compareAndSet(true, false)) {
            release();
        }
    }

    @Override
    protected void deallocate() {
        bytes.release();
        leave.run();
    }

    @Override
    public ReferenceCounted touch(Object hint) {
        bytes.touch(hint);
        return this;
    }
}
