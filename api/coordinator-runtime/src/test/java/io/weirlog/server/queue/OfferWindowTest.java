package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Start;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OfferWindowTest {
    /// It has room for 5,242 records.
    private final OfferWindow window = new OfferWindow(128 << 20);

    private static Demand demand(int partition, int records, boolean waits) {
        var id = new TopicPartition(new TopicId(new UUID(1, 1)), partition);
        return new Demand(
                "q",
                id,
                0,
                Start.EARLIEST,
                Optional.empty(),
                records,
                waits ? Demand.WAIT_MILLIS : 0,
                false,
                false,
                false,
                false);
    }

    private int granted(int partition, int records) {
        return window.admit(demand(partition, records, false)).recordsMax();
    }

    @Test
    void demandsBeyondTheWindowShrinkUntilOffersHaveArrived() {
        assertEquals(5_000, granted(0, 5_000));
        assertEquals(242, granted(1, 5_000));
        assertEquals(OfferWindow.RECORDS_MIN, granted(2, 5_000));
        assertEquals(0, granted(3, 0));
        window.release(demand(0, 5_000, false));
        assertEquals(4_000, granted(4, 4_000));
    }

    @Test
    void replacedAndWaitingDemandsTakeNoRoom() {
        assertEquals(5_000, granted(0, 5_000));
        assertEquals(5_000, granted(0, 5_000));
        assertEquals(9_000, window.admit(demand(0, 9_000, true)).recordsMax());
        assertEquals(5_000, granted(1, 5_000));
    }
}
