package io.weirlog.kafka.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.junit.jupiter.api.Test;

class ShareStatesTest {
    private static StateBatch batch(long first, long last, int state) {
        return new StateBatch().setFirstOffset(first).setLastOffset(last).setDeliveryState((byte) state);
    }

    @Test
    void theStartPassesNoUnfinishedRecord() {
        assertEquals(20, ShareStates.firstUnfinished(5, List.of(batch(5, 9, 2), batch(10, 19, 4))));
        assertEquals(10, ShareStates.firstUnfinished(5, List.of(batch(5, 9, 2), batch(11, 19, 2))));
        assertEquals(5, ShareStates.firstUnfinished(5, List.of(batch(5, 9, 0), batch(10, 19, 2))));
    }
}
