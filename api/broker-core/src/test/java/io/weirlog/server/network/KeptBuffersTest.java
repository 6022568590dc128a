package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class KeptBuffersTest {
    private static final int MIB = 1 << 20;

    private final KeptBuffers one = new KeptBuffers(2 * MIB, 1);

    @Test
    void aBufferIsLentAgainOnlyAfterItsLastFrameIsSent() {
        var first = one.take(2 * MIB).orElseThrow().writeByte(7).writerIndex(2 * MIB);
        var message = Unpooled.compositeBuffer().addComponent(true, first);
        var frame = message.readRetainedSlice(MIB);
        message.release();
        assertTrue(one.take(MIB).isEmpty());
        frame.release();
        var second = one.take(MIB).orElseThrow();
        assertEquals(7, second.getByte(0));
        assertEquals(0, second.readableBytes());
        assertEquals(2 * MIB, second.maxWritableBytes());
    }

    @Test
    void smallAndHugeMessagesGetNone() {
        assertTrue(one.take(MIB / 4).isEmpty());
        assertTrue(one.take(2 * MIB + 1).isEmpty());
    }
}
