package io.weirlog.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A clock that was behind for a moment does not delay a postponed parcel, or those behind it, by its error.
class PostponedParcelTest {
    private static final long DUE_MILLIS = 1_800_000_000_000L;
    private static final DelayedBatch POSTPONED = new DelayedBatch(
            new DelayedBatch.Address(new TopicPartition(new TopicId(new UUID(1, 1)), 0), "jobs", 1),
            DUE_MILLIS,
            1,
            new DelayedBatch.Content(ByteString.EMPTY, 1, 10, false));

    @ParameterizedTest
    @ValueSource(longs = {200, 3600, 864_000})
    void leavesItsNextStepOnceItIsDue(long behindSeconds) {
        long wrongMillis = DUE_MILLIS - Duration.ofSeconds(behindSeconds).toMillis();
        var move = new Move(0, new StepLog.Checkpoint(0, 0, List.of()));
        move.add(new StepLog.Held(0, DUE_MILLIS, POSTPONED), new Target.Unavailable(), wrongMillis);

        int step = move.passed().firstKey();
        var passed = new StepLog.Held(
                0, DUE_MILLIS, move.passed().firstEntry().getValue().getFirst());
        assertEquals(DUE_MILLIS, DelaySteps.leaveMillis(step, passed, DUE_MILLIS));
    }

    @Test
    void leavesALongStepInWhichItIsAlreadyStored() {
        assertEquals(DUE_MILLIS, DelaySteps.leaveMillis(19, new StepLog.Held(0, DUE_MILLIS, POSTPONED), DUE_MILLIS));
    }

    @Test
    void waitsOutTheStepOfItsPostponement() {
        assertEquals(
                DUE_MILLIS + 256_000,
                DelaySteps.leaveMillis(8, new StepLog.Held(0, DUE_MILLIS, POSTPONED), DUE_MILLIS));
    }
}
