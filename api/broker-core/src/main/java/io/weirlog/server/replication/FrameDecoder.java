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

/// Splits inbound bytes into frames, each of which has a 4-byte length prefix.
///
/// A frame that arrives in one piece stays in the network buffer. Any other frame gets a buffer of its exact size, and
/// the socket reads directly into it ([#memory]). So a large batch is not copied between the socket and the log.
final class FrameDecoder extends ChannelInboundHandlerAdapter {
    private final IntSupplier frameBytesMax;
    /// The part of the length prefix read so far.
    private long length;

    private int lengthBytes;
    /// The partly received frame, in a buffer of its full size.
    private @Nullable ByteBuf frame;

    private boolean failed;

    /// @param frameBytesMax the maximum frame length, without the prefix; queried for each frame
    FrameDecoder(IntSupplier frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    /// Returns the allocator of receive buffers. It must be installed before the first read.
    ///
    /// @param usual the allocator for all but large frames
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

    /// Compares by identity, because buffer equality compares contents.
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
