package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.internal.v1.OfferRecordsRequest;
import io.weirlog.log.LogConfig;
import io.weirlog.server.fixture.LedPartition;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalOffersTest {
    private static final List<BrokerId> ALONE = List.of(LedPartition.SELF);

    /// The log has two records of epoch 1. The queue has read offset 0 here, or from the lost leader of epoch 2.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLongerLogThatLacksTheEpochOfTheQueueHasDiverged(int readIn, @TempDir Path folder) throws Exception {
        try (var led = new LedPartition(folder, ALONE)) {
            led.append();
            led.append();
        }
        try (var led = new LedPartition(folder, ALONE, LogConfig.defaults(), new LeaderEpoch(3))) {
            led.append();
            var request = OfferRecordsRequest.newBuilder()
                    .setPartition(LeaseMessages.encode(LedPartition.ID))
                    .setOffset(1)
                    .setLastEpoch(readIn)
                    .build();

            var offer = new LocalOffers(led.topics, led.partitions, Runnable::run)
                    .offer(request)
                    .join();

            assertEquals(readIn == 2, offer.getTruncated());
            assertEquals(1, offer.getLastEpoch());
        }
    }
}
