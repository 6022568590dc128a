package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LargeFramesTest {
    private static final int SMALL_BYTES = 16 << 10;
    private static final int HEADER_BYTES = 9;

    private final Semaphore places = new Semaphore(1);
    private final Random random = new Random(11);
    private final Memory memory = new Memory();
    private int announced;
    private long nowNanos;

    private static final class Memory extends AbstractByteBufAllocator {
        final List<ByteBuf> given = new ArrayList<>();
        boolean full;

        @Override
        protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
            return Unpooled.buffer(bytes, bytesMax);
        }

        @Override
        protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
            if (full) {
                throw new OutOfMemoryError("no direct memory");
            }
            given.add(newHeapBuffer(bytes, bytesMax));
            return given.getLast();
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }

    private EmbeddedChannel connect() {
        var channel = new EmbeddedChannel(new LargeFrames(places, memory, () -> announced++, () -> nowNanos));
        pass(channel, new byte[24]);
        return channel;
    }

    private byte[] frame(int length) {
        var frame = new byte[HEADER_BYTES + length];
        random.nextBytes(frame);
        ByteBuffer.wrap(frame).putInt(length << Byte.SIZE);
        return frame;
    }

    /// What comes out after these bytes have come in pieces.
    private List<byte[]> pass(EmbeddedChannel channel, byte[] bytes) {
        for (var at = 0; at < bytes.length; ) {
            var count = Math.min(bytes.length - at, 1 + random.nextInt(1 << random.nextInt(17)));
            channel.writeInbound(Unpooled.wrappedBuffer(bytes, at, count));
            at += count;
        }
        var pieces = new ArrayList<byte[]>();
        for (ByteBuf piece = channel.readInbound(); piece != null; piece = channel.readInbound()) {
            pieces.add(ByteBufUtil.getBytes(piece));
            piece.release();
        }
        return pieces;
    }

    private void sendMuch(EmbeddedChannel channel) {
        for (var sent = 0; sent < LargeFrames.FAST_BYTES; sent += SMALL_BYTES) {
            pass(channel, frame(SMALL_BYTES));
        }
    }

    private static byte[] joined(List<byte[]> pieces) {
        var all = new ByteArrayOutputStream();
        pieces.forEach(all::writeBytes);
        return all.toByteArray();
    }

    @Test
    void allBytesPassInOrderAndALargePayloadInOnePiece() {
        var channel = connect();
        sendMuch(channel);
        var frames = new ArrayList<byte[]>();
        for (var i = 0; i < 300; i++) {
            frames.add(frame(random.nextInt(1 + (LargeFrames.BYTES_MAX >> random.nextInt(19)))));
        }
        frames.add(frame(LargeFrames.BYTES_MAX));
        var pieces = pass(channel, joined(frames));
        assertArrayEquals(joined(frames), joined(pieces));
        assertEquals(LargeFrames.BYTES_MAX, pieces.getLast().length);
        assertEquals(1, announced);
    }

    @Test
    void aFrameThatWasNotAllowedGetsNoMemory() {
        var channel = connect();
        assertTrue(pass(channel, frame(LargeFrames.BYTES_MAX)).getLast().length < LargeFrames.BYTES_MAX);
        sendMuch(channel);
        assertTrue(pass(channel, frame(LargeFrames.BYTES_MAX + 1)).getLast().length < LargeFrames.BYTES_MAX);
    }

    @Test
    void aSlowConnectionKeepsSmallFrames() {
        var channel = connect();
        nowNanos += TimeUnit.SECONDS.toNanos(2);
        sendMuch(channel);
        assertEquals(0, announced);
        sendMuch(channel);
        assertEquals(1, announced);
    }

    @Test
    void aConnectionThatEndsLeavesItsPlaceToAnother() {
        var first = connect();
        var second = connect();
        sendMuch(first);
        sendMuch(second);
        assertEquals(1, announced);
        first.writeInbound(Unpooled.wrappedBuffer(frame(LargeFrames.BYTES_MAX), 0, SMALL_BYTES));
        first.finishAndReleaseAll();
        assertEquals(0, memory.given.getLast().refCnt());
        sendMuch(second);
        assertEquals(2, announced);
    }

    /// The rest of the read is lost: the decoder would take later bytes for the missing ones.
    @Test
    void aConnectionEndsIfAPayloadGetsNoMemory() {
        var channel = connect();
        sendMuch(channel);
        memory.full = true;
        var read = Unpooled.wrappedBuffer(frame(LargeFrames.BYTES_MAX), 0, SMALL_BYTES);
        assertThrows(OutOfMemoryError.class, () -> channel.writeInbound(read));
        assertFalse(channel.isOpen());
        assertEquals(0, read.refCnt());
        assertEquals(1, places.availablePermits());
    }
}
