package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WriteBufferSizerTest {
    private long nowNanos;

    @AutoClose("finishAndReleaseAll")
    private final EmbeddedChannel channel = new EmbeddedChannel(new WriteBufferSizer(() -> nowNanos));

    private static SliceRegion mebibyte() {
        return new SliceRegion((_, count, _) -> count, 0, 1 << 20, () -> {});
    }

    private WriteBufferWaterMark afterMebibytesEvery(long millis) {
        for (int i = 0; i < 4; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
            channel.writeOutbound(mebibyte());
        }
        return channel.config().getWriteBufferWaterMark();
    }

    @Test
    void theBufferIsLargeOnlyWhileTheClientIsFast() {
        assertEquals(WriteBufferWaterMark.DEFAULT, afterMebibytesEvery(600));
        assertEquals(WriteBufferSizer.LARGE, afterMebibytesEvery(100));
        assertEquals(WriteBufferWaterMark.DEFAULT, afterMebibytesEvery(600));
    }

    @Test
    void fileRegionsFillTheBuffer() {
        var _ = channel.write(mebibyte());
        assertFalse(channel.isWritable());
    }
}
