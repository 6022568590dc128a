package io.weirlog.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.TooLongFrameException;
import io.weirlog.server.network.FrameMemory;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Cuts what comes over a connection into frames: the length of the rest (4 bytes), then that.
///
/// A frame that comes in one piece stays where the network has put it. Any other gets memory of its own size, and the
/// network reads right into that ([#memory]): so a large batch is not copied between the socket and the log.
final class FrameDecoder extends ChannelInboundHandlerAdapter {
    private final IntSupplier frameBytesMax;
    /// What has come of a length.
    private long length;

    private int lengthBytes;
    /// What has come of a frame, in memory for all of it.
    private @Nullable ByteBuf frame;

    private boolean failed;

    /// @param frameBytesMax the longest rest that a frame may have; asked for each
    FrameDecoder(IntSupplier frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    /// What the network is to read into; to be set before its first read.
    ///
    /// @param usual for all but large frames
    RecvByteBufAllocator memory(RecvByteBufAllocator usual) {
        return new FrameMemory(usual, () -> frame);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        var bytes = (ByteBuf) read;
        try {
            if (isFrame(bytes)) {
                finishFrame(context);
                return;
            }
            while (bytes.isReadable() && !failed) {
                if (frame == null) {
                    begin(context, bytes);
                } else {
                    frame.writeBytes(bytes, Math.min(bytes.readableBytes(), frame.writableBytes()));
                    finishFrame(context);
                }
            }
        } finally {
            bytes.release();
        }
    }

    /// Two buffers are equal if their bytes are.
    @SuppressWarnings("ReferenceEquality")
    private boolean isFrame(ByteBuf bytes) {
        return bytes == frame;
    }

    private void begin(ChannelHandlerContext context, ByteBuf bytes) {
        length = length << Byte.SIZE | bytes.readUnsignedByte();
        lengthBytes++;
        if (lengthBytes < Integer.BYTES) {
            return;
        }
        var frameBytes = length;
        length = 0;
        lengthBytes = 0;
        if (frameBytes > frameBytesMax.getAsInt()) {
            failed = true;
            throw new TooLongFrameException(
                    "a frame of " + frameBytes + " bytes, more than " + frameBytesMax.getAsInt());
        }
        if (bytes.readableBytes() >= frameBytes) {
            context.fireChannelRead(bytes.readRetainedSlice((int) frameBytes));
        } else {
            frame = PooledByteBufAllocator.DEFAULT.directBuffer((int) frameBytes, (int) frameBytes);
        }
    }

    private void finishFrame(ChannelHandlerContext context) {
        var whole = frame;
        if (whole != null && !whole.isWritable()) {
            frame = null;
            context.fireChannelRead(whole);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        var rest = frame;
        if (rest != null) {
            frame = null;
            rest.release();
        }
        context.fireChannelInactive();
    }
}
