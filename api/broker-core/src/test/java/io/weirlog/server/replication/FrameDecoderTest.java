package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
    private static final int FRAME_BYTES_MAX = 300_000;

    private final FrameDecoder decoder = new FrameDecoder(() -> FRAME_BYTES_MAX);
    private final EmbeddedChannel channel = new EmbeddedChannel(decoder);
    private final RecvByteBufAllocator.ExtendedHandle memory = (RecvByteBufAllocator.ExtendedHandle)
            decoder.memory(new AdaptiveRecvByteBufAllocator()).newHandle();

    /// One read of the network, of at most so many bytes.
    private ByteBuf read(ByteBuf stream, int bytesMax) {
        var target = memory.allocate(ByteBufAllocator.DEFAULT);
        target.writeBytes(stream, Math.min(stream.readableBytes(), Math.min(bytesMax, target.writableBytes())));
        return target;
    }

    private static byte[] random(Random random, int bytes) {
        var content = new byte[bytes];
        random.nextBytes(content);
        return content;
    }

    @Test
    void framesComeOutAsTheyWentInHoweverTheyAreCut() {
        cutAndDecode(30);
    }

    @Test
    @Tag("slow")
    void framesComeOutAsTheyWentInWithAllSeeds() {
        cutAndDecode(200);
    }

    private void cutAndDecode(int seeds) {
        for (var seed = 0; seed < seeds; seed++) {
            var random = new Random(seed);
            var stream = Unpooled.buffer();
            var sent = new ArrayList<ByteBuf>();
            var piece = 1 << random.nextInt(19);
            var largest = Math.min(FRAME_BYTES_MAX, 200 * piece);
            for (var i = 0; i < 10; i++) {
                var sizes = new int[] {random.nextInt(3), random.nextInt(2_000), random.nextInt(largest)};
                var content = random(random, sizes[random.nextInt(sizes.length)]);
                stream.writeInt(content.length).writeBytes(content);
                sent.add(Unpooled.wrappedBuffer(content));
            }
            var reads = new ArrayList<ByteBuf>();
            while (stream.isReadable()) {
                var read = read(stream, 1 + random.nextInt(piece));
                reads.add(read);
                channel.writeInbound(read);
            }
            for (var expected : sent) {
                ByteBuf frame = channel.readInbound();
                assertEquals(expected, frame, "seed " + seed);
                frame.release();
            }
            assertEquals(
                    List.of(), reads.stream().filter(read -> read.refCnt() > 0).toList(), "seed " + seed);
        }
    }

    /// It is copied nowhere but from the socket.
    @Test
    void aLargeFrameIsReadIntoItsOwnMemory() {
        var stream = Unpooled.buffer().writeInt(FRAME_BYTES_MAX).writeZero(FRAME_BYTES_MAX);
        channel.writeInbound(read(stream, 1_000));
        var second = read(stream, 100_000);
        channel.writeInbound(second);
        var last = read(stream, Integer.MAX_VALUE);
        channel.writeInbound(last);
        ByteBuf frame = channel.readInbound();
        assertEquals(frame.memoryAddress(), second.memoryAddress());
        assertEquals(frame.memoryAddress(), last.memoryAddress());
        assertTrue(frame.release());
    }

    @Test
    void aFrameThatIsTooLongTakesNoMemoryAndNothingCountsBehindIt() {
        var stream = Unpooled.buffer().writeInt(FRAME_BYTES_MAX + 1).writeInt(1).writeByte(7);
        assertThrows(TooLongFrameException.class, () -> channel.writeInbound(stream));
        var negative = new EmbeddedChannel(new FrameDecoder(() -> FRAME_BYTES_MAX));
        assertThrows(
                TooLongFrameException.class,
                () -> negative.writeInbound(Unpooled.buffer().writeInt(-1)));
        channel.writeInbound(Unpooled.buffer().writeInt(1).writeByte(7));
        assertEquals(0, channel.inboundMessages().size());
        assertEquals(0, stream.refCnt());
    }

    @Test
    void whatHasComeOfAFrameGoesWithTheConnection() {
        channel.writeInbound(Unpooled.buffer().writeInt(FRAME_BYTES_MAX).writeByte(1));
        var rest = memory.allocate(ByteBufAllocator.DEFAULT);
        rest.release();
        assertEquals(1, rest.refCnt());
        var _ = channel.close();
        assertEquals(0, rest.refCnt());
    }
}
