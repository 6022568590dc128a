package io.weirlog.kafka.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ShareStatesTest {
    private static final TopicIdPartition JOBS = new TopicIdPartition(Uuid.ONE_UUID, 0, "jobs");
    private static final SharePartitionOffsetInfo LISTED =
            new SharePartitionOffsetInfo(5, Optional.of(1), Optional.of(3L));
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static PartitionResult answer(Errors error) {
        return new PartitionResult()
                .setErrorCode(error.code())
                .setStartOffset(5)
                .setStateBatches(List.of(batch(5, 9, 2)));
    }

    private static StateBatch batch(long first, long last, int state) {
        return new StateBatch().setFirstOffset(first).setLastOffset(last).setDeliveryState((byte) state);
    }

    @Test
    void theStartPassesNoUnfinishedRecord() {
        assertEquals(20, ShareStates.firstUnfinished(5, List.of(batch(5, 9, 2), batch(10, 19, 4))));
        assertEquals(10, ShareStates.firstUnfinished(5, List.of(batch(5, 9, 2), batch(11, 19, 2))));
        assertEquals(5, ShareStates.firstUnfinished(5, List.of(batch(5, 9, 0), batch(10, 19, 2))));
    }

    @Test
    void theRequestsReachTheRecordedEpochAndNeverPassIt() {
        var epochs = new ArrayList<Integer>();
        var states = new ShareStates(
                (_, epoch) -> {
                    epochs.add(epoch);
                    return answer(epoch < 3 ? Errors.FENCED_LEADER_EPOCH : Errors.NONE);
                },
                PATIENCE);
        assertEquals(10, states.exact(JOBS, LISTED).offset());
        assertEquals(List.of(1, 2, 3), epochs);
    }

    @Test
    void aTransientFailureIsRetried() {
        var calls = new AtomicInteger();
        var states = new ShareStates(
                (_, _) -> answer(calls.getAndIncrement() == 0 ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NONE),
                PATIENCE);
        var position = states.exact(JOBS, LISTED);
        assertEquals(10, position.offset());
        assertEquals(Optional.empty(), position.failure());
    }

    @Test
    void aRefusalKeepsTheListedOffsetAndNamesTheCause() {
        var position = new ShareStates(
                        (_, _) -> answer(Errors.INVALID_REQUEST).setErrorMessage("no such state"), PATIENCE)
                .exact(JOBS, LISTED);
        assertEquals(5, position.offset());
        assertTrue(position.failure().orElseThrow().contains("no such state"), position::toString);
    }

    @Test
    void aGroupWaitsOnceForAnOutage() {
        var calls = new AtomicInteger();
        var states = new ShareStates(
                (_, _) -> {
                    throw new IOException("connection " + calls.incrementAndGet() + " was refused");
                },
                Duration.ZERO);
        for (int partition = 0; partition < 2; partition++) {
            var position = states.exact(new TopicIdPartition(Uuid.ONE_UUID, partition, "jobs"), LISTED);
            assertTrue(position.failure().orElseThrow().contains("connection 1 was refused"), position::toString);
        }
    }
}
