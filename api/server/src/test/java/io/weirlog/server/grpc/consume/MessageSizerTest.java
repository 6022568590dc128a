package io.weirlog.server.grpc.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MessageSizerTest {
    private static final int MIB = 1 << 20;

    private final MessageSizer sizer = new MessageSizer(0);
    private long nowNanos;

    private int limitAfter(int messages, long millisEach) {
        for (int i = 0; i < messages; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(millisEach);
            sizer.sent(MIB, nowNanos);
        }
        return sizer.bytesMax();
    }

    @Test
    void onlyAFastReaderGetsLargerMessages() {
        assertEquals(MIB, limitAfter(10, 100));
        assertEquals(MIB, limitAfter(9, 10));
        assertEquals(5 * MIB, limitAfter(1, 10));
        assertEquals(MIB, limitAfter(1, 1_000));
    }
}
