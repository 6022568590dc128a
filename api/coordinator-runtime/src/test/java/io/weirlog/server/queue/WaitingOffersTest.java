package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WaitingOffersTest {
    @Test
    void theChargeOutlastsTheGapBetweenTwoWavesAndEndsWithTheLast() {
        var bytes = new AtomicLong();
        var offers = new WaitingOffers(bytes::addAndGet, released -> bytes.addAndGet(-released));
        for (int wave = 0; wave < 2; wave++) {
            offers.began();
            offers.began();
            offers.ended();
            offers.ended();
            offers.endPeriod();
            assertEquals(2 * WaitingOffers.REQUEST_BYTES, bytes.get());
        }
        offers.endPeriod();
        assertEquals(0, bytes.get());
    }
}
