package io.weirlog.kafka.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;
import io.weirlog.log.LogSlice;
import java.io.IOException;

/// Sends a log slice over a connection with TLS, in chunks that are read as the connection takes them.
final class SliceChunks implements ChunkedInput<ByteBuf> {
    private static final int CHUNK_BYTES = 64 * 1024;

    private final LogSlice slice;
    private int position;

    /// Takes ownership of the slice.
    SliceChunks(LogSlice slice) {
        this.slice = slice;
    }

    @Override
    public boolean isEndOfInput() {
        return position == slice.length();
    }

    @Override
    public void close() {
        slice.close();
    }

    @Override
    @Deprecated
    public ByteBuf readChunk(ChannelHandlerContext context) throws IOException {
        var buffers = context.alloc();
        return readChunk(buffers);
    }

    @Override
    public ByteBuf readChunk(ByteBufAllocator buffers) throws IOException {
        var bytes = Math.min(CHUNK_BYTES, slice.length() - position);
        var chunk = buffers.directBuffer(bytes, bytes);
        try {
            slice.copyTo(position, chunk.nioBuffer(0, bytes));
        } catch (IOException | RuntimeException | Error e) {
            chunk.release();
            throw e;
        }
        position += bytes;
        return chunk.writerIndex(bytes);
    }

    @Override
    public long length() {
        return slice.length();
    }

    @Override
    public long progress() {
        return position;
    }
}
