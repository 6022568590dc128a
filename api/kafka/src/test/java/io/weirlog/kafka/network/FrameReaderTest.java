package io.weirlog.kafka.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.weirlog.kafka.network.FrameReader.Next;
import io.weirlog.server.request.RequestMemory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameReaderTest {
    private static final int FRAME_BYTES_MAX = 100_000;
    private static final int LARGE = 50_000;

    private final RequestMemory memory = new RequestMemory(LARGE, LARGE);
    private final FrameReader reader = new FrameReader(
            new RequestSizes(FRAME_BYTES_MAX, FRAME_BYTES_MAX),
            memory,
            Optional.empty(),
            UnpooledByteBufAllocator.DEFAULT);

    private static byte[] frame(int length, int content) {
        var frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
        while (frame.hasRemaining()) {
            frame.put((byte) content);
        }
        return frame.array();
    }

    private Next next() {
        return reader.next(0);
    }

    /// However the network cuts them.
    @Test
    void findsRequestsInPiecesOfAnySize() {
        var random = new Random(7);
        List<Integer> lengths = new ArrayList<>();
        var all = Unpooled.buffer();
        for (var i = 0; i < 200; i++) {
            var length = 8 + random.nextInt(i % 10 == 0 ? LARGE - 8 : 300);
            lengths.add(length);
            all.writeBytes(frame(length, i));
        }
        var found = 0;
        while (all.isReadable()) {
            reader.add(all.readRetainedSlice(Math.min(all.readableBytes(), 1 + random.nextInt(2_000))));
            while (next() instanceof Next.Whole(var frame)) {
                assertEquals(lengths.get(found), frame.length());
                assertEquals(ByteBuffer.wrap(frame(frame.length(), found)).position(4), frame.buffer());
                assertTrue(frame.release());
                found++;
            }
        }
        assertEquals(lengths.size(), found);
        assertEquals(0, memory.bytesInUse());
        assertEquals(1, all.refCnt(), "nothing keeps what was read");
        all.release();
    }

    @ParameterizedTest
    @CsvSource({
        "-1, less than a request header",
        "0, less than a request header",
        "7, less than a request header",
        "100001, more than max.request.bytes",
        "2147483647, more than max.request.bytes",
        "0x47455420, HTTP",
        "0x504f5354, HTTP",
        "0x50524920, gRPC",
        "0x16030102, TLS"
    })
    void knowsWhatIsNoRequest(String length, String name) {
        reader.add(Unpooled.buffer().writeInt(Integer.decode(length)));
        var what = assertInstanceOf(Next.Invalid.class, next()).what();
        assertTrue(what.contains(name), what);
        assertEquals(0, memory.bytesInUse());
    }

    @Test
    void takesMemoryBeforeABody() {
        reader.add(head(LARGE));
        assertInstanceOf(Next.Incomplete.class, next());
        assertEquals(LARGE, memory.bytesInUse());
        reader.close();
        assertEquals(0, memory.bytesInUse());
    }

    /// The rest is not copied.
    @Test
    void readsALargeRequestIntoItsOwnMemory() {
        var network = reader.memory(new AdaptiveRecvByteBufAllocator()).newHandle();
        var request = frame(LARGE, 5);
        var first = network.allocate(UnpooledByteBufAllocator.DEFAULT).writeBytes(request, 0, 1_000);
        reader.add(first);
        assertInstanceOf(Next.Incomplete.class, next());
        assertEquals(0, first.refCnt());
        var rest = network.allocate(UnpooledByteBufAllocator.DEFAULT);
        assertEquals(request.length - 1_000, rest.writableBytes());
        reader.add(rest.writeBytes(request, 1_000, request.length - 1_000));
        var frame = assertInstanceOf(Next.Whole.class, next()).frame();
        assertEquals(ByteBuffer.wrap(request).position(Integer.BYTES), frame.buffer());
        assertNotSame(rest, network.allocate(UnpooledByteBufAllocator.DEFAULT));
        assertTrue(frame.release());
        assertEquals(0, rest.refCnt());
        assertEquals(0, memory.bytesInUse());
    }

    private static ByteBuf head(int length) {
        return Unpooled.buffer().writeInt(length);
    }

    @Test
    void waitsForMemory() {
        memory.take(Optional.empty(), 1);
        reader.add(Unpooled.wrappedBuffer(frame(LARGE, 1)));
        assertInstanceOf(Next.NoRoom.class, next());
        assertInstanceOf(Next.NoRoom.class, next());
        memory.release(Optional.empty(), 1);
        assertInstanceOf(Next.Whole.class, next());
    }

    @Test
    void aFrameHoldsItsMemoryUntilItsLastUserIsDone() {
        reader.add(Unpooled.wrappedBuffer(frame(LARGE, 1)));
        var frame = assertInstanceOf(Next.Whole.class, next()).frame();
        frame.retain();
        frame.release();
        assertEquals(LARGE, memory.bytesInUse());
        frame.release();
        assertEquals(0, memory.bytesInUse());
    }

    @Test
    void onlyABegunRequestIsLate() {
        var hourNanos = Duration.ofHours(1).toNanos();
        assertFalse(reader.isLate(hourNanos));
        reader.add(Unpooled.wrappedBuffer(frame(10, 1)));
        assertInstanceOf(Next.Whole.class, next());
        assertInstanceOf(Next.Incomplete.class, next());
        assertFalse(reader.isLate(hourNanos));
        reader.add(Unpooled.wrappedBuffer(new byte[] {0}));
        assertInstanceOf(Next.Incomplete.class, reader.next(hourNanos));
        assertFalse(reader.isLate(hourNanos + Duration.ofSeconds(29).toNanos()));
        assertTrue(reader.isLate(hourNanos + Duration.ofSeconds(31).toNanos()));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "3, false"})
    void onlyAProduceRequestMayExceedTheUsualSize(int apiKey, boolean read) {
        var small = new FrameReader(
                new RequestSizes(100, LARGE), memory, Optional.empty(), UnpooledByteBufAllocator.DEFAULT);
        small.add(head(LARGE).writeByte(0));
        assertInstanceOf(Next.Incomplete.class, small.next(0));

        small.add(Unpooled.buffer().writeByte(apiKey).writeZero(LARGE - 2));

        assertEquals(read ? Next.Whole.class : Next.Invalid.class, small.next(0).getClass());
    }
}
