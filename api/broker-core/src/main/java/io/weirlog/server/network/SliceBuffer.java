package io.weirlog.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.weirlog.log.LogSlice;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Represents a log slice in HTTP/2's queues, which only count, cut and join buffers. The bytes stay in the file until
/// [RegionWriter] sends them. The superclass has no components, so its other accessors throw.
///
/// A stalled reader must not keep a deleted segment on the disk. So the bytes move to memory after a deadline; the
/// bound on unread responses has counted them from the start. The lock orders that move and the release.
final class SliceBuffer extends CompositeByteBuf {
    private final ClientSocket channel;
    private final int length;
    private final Future<?> deadline;
    private LogSlice slice;
    private ByteBuf memory = Unpooled.EMPTY_BUFFER;

    /// Retains its own reference to the slice.
    SliceBuffer(LogSlice source, ClientSocket channel, Duration fileHeldMax) {
        super(channel.alloc(), false, 1);
        this.channel = channel;
        this.length = source.length();
        writerIndex(length);
        synchronized (this) {
            // Schedule first: a stopped event loop rejects the task, which would leak the reference to the slice.
            deadline = channel.eventLoop().schedule(this::beginMove, fileHeldMax.toNanos(), TimeUnit.NANOSECONDS);
            slice = source.share();
        }
    }

    @Override
    public int capacity() {
        return length;
    }

    @Override
    public synchronized CompositeByteBuf getBytes(int index, OutputStream out, int count) throws IOException {
        checkIndex(index, count);
        if (out instanceof RegionWriter.Pieces pieces) {
            retain();
            pieces.add(new SliceRegion(this::transferTo, index, count, this::release));
        } else {
            slice.writeTo(out, index, count);
        }
        return this;
    }

    private synchronized long transferTo(int from, int count, WritableByteChannel target) throws IOException {
        return slice.transferTo(from, count, target);
    }

    /// This accessor must work, because Netty's debug log prints the first bytes of each frame.
    @Override
    public synchronized byte getByte(int index) {
        var one = ByteBuffer.allocate(1);
        try {
            slice.copyTo(index, one);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return one.get(0);
    }

    @Override
    protected byte _getByte(int index) {
        return getByte(index);
    }

    @Override
    public boolean hasArray() {
        return false;
    }

    @Override
    public boolean hasMemoryAddress() {
        return false;
    }

    /// The superclass would return an empty buffer.
    @Override
    public ByteBuffer nioBuffer(int index, int count) {
        throw new UnsupportedOperationException("the bytes are in a file");
    }

    /// Starts copying the slice to memory, outside the network thread and the lock, as the read may wait for the disk.
    private synchronized void beginMove() {
        if (refCnt() > 0) {
            var source = slice.share();
            Thread.startVirtualThread(() -> move(source));
        }
    }

    private void move(LogSlice source) {
        try (source) {
            replaceFile(channel.copyOf(source));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            RegionWriter.abort(channel, e);
        }
    }

    private synchronized void replaceFile(ByteBuf copy) {
        if (refCnt() == 0) {
            copy.release();
            return;
        }
        memory = copy;
        try (var file = slice) {
            slice = LogSlice.ofCopy(copy.nioBuffer(), file.baseOffset(), file.nextOffset());
        }
    }

    @Override
    protected synchronized void deallocate() {
        super.deallocate();
        slice.close();
        memory.release();
        deadline.cancel(false);
    }
}
