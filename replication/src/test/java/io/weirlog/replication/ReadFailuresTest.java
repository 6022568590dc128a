package io.weirlog.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReadFailuresTest {
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);

    private long nowNanos;
    private boolean isHosted = true;
    private final ReadFailures failures = new ReadFailures(() -> nowNanos, _ -> isHosted);

    @Test
    void onlyAReadOfTheSameOffsetEndsAFailure() {
        failures.failed(ID, OptionalLong.of(7), "refused");
        failures.succeeded(ID, 0, 7);
        failures.succeeded(ID, 8, 9);
        assertEquals(Map.of(ID, "refused"), failures.current());
        failures.succeeded(ID, 7, 8);
        assertEquals(Map.of(), failures.current());
    }

    @Test
    void aFailureIsForgottenAfterAWhileAndWithItsReplica() {
        failures.failed(ID, OptionalLong.empty(), "refused");
        nowNanos = ReadFailures.KEPT.toNanos() - 1;
        assertEquals(1, failures.current().size());
        nowNanos++;
        assertEquals(Map.of(), failures.current());
        failures.failed(ID, OptionalLong.empty(), "refused");
        isHosted = false;
        assertEquals(Map.of(), failures.current());
    }
}
