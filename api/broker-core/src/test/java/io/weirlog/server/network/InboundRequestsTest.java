package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;

class InboundRequestsTest {
    private final ByteBuf read =
            PooledByteBufAllocator.DEFAULT.directBuffer(8).writeInt(1).writeInt(2);

    @Test
    void aWaitingFrameDoesNotKeepALargerBuffer() {
        var kept = InboundRequests.compact(read.slice(4, 4), read.alloc());
        assertTrue(read.release());
        assertEquals(4, kept.capacity());
        assertEquals(2, kept.readInt());
        assertTrue(kept.release());
    }

    @Test
    void aFrameThatFillsItsBufferIsNotCopied() {
        var frame = read.slice();
        assertSame(frame, InboundRequests.compact(frame, read.alloc()));
        assertFalse(read.release());
        assertTrue(frame.release());
    }
}
