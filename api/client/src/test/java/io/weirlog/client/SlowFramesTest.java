package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowFramesTest {
    private static final int HEADER_BYTES = 9;

    private final List<Long> reported = new ArrayList<>();
    private long nowMillis;
    private final SlowFrames frames =
            new SlowFrames(() -> reported.add(nowMillis), () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
    private ByteBuf gathered = Unpooled.EMPTY_BUFFER;

    /// Lets 100 bytes arrive, after which the decoder takes `takenBytes`.
    private void arrive(long millis, int takenBytes) {
        nowMillis = millis;
        gathered = frames.cumulate(UnpooledByteBufAllocator.DEFAULT, gathered, Unpooled.wrappedBuffer(new byte[100]))
                .skipBytes(takenBytes);
    }

    /// Over TLS, bytes arrive in whole records, which can be seconds apart.
    @Test
    void aSlowFrameIsReportedFromItsSecondPieceOn() {
        arrive(4_000, HEADER_BYTES);
        arrive(8_000, 0);
        arrive(12_000, 0);
        assertEquals(List.of(8_000L, 12_000L), reported);
    }

    @Test
    void quickFramesAreNotReported() {
        arrive(1_000, 100);
        arrive(9_000, HEADER_BYTES);
        for (long millis = 9_060; millis < 10_000; millis += 60) {
            arrive(millis, 100);
        }
        assertEquals(List.of(), reported);
    }
}
