package io.weirlog.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A clock that is behind files a short delay in a long step. The parcels ahead of it must not hold it up.
class MisfiledParcelTest {
    private static final int STEP = 19;
    private static final long NOW_MILLIS = 1_800_000_000_000L;
    private static final long WEEK_MILLIS = Duration.ofDays(7).toMillis();

    @ParameterizedTest
    @ValueSource(longs = {0, 10})
    void leavesWhenItIsDue(long stampBehindDays) {
        var week = held(0, NOW_MILLIS - 1000, NOW_MILLIS + WEEK_MILLIS);
        var misfiled = held(1, NOW_MILLIS - Duration.ofDays(stampBehindDays).toMillis(), NOW_MILLIS);
        var later = held(2, NOW_MILLIS, NOW_MILLIS + WEEK_MILLIS);

        var move = assertInstanceOf(StepMover.Action.Write.class, next(List.of(week, misfiled, later)))
                .move();

        assertEquals(List.of(week, misfiled), move.taken());
        assertEquals(List.of(week.parcel()), move.passed().get(STEP));
    }

    @Test
    void parcelsInOrderStay() {
        var first = held(0, NOW_MILLIS - 1000, NOW_MILLIS + WEEK_MILLIS + 100_000);
        var second = held(1, NOW_MILLIS, NOW_MILLIS + WEEK_MILLIS);

        assertInstanceOf(StepMover.Action.Wait.class, next(List.of(first, second)));
    }

    private static StepLog.Held held(long offset, long enteredMillis, long dueMillis) {
        var address = new DelayedBatch.Address(new TopicPartition(new TopicId(new UUID(1, 1)), 0), "jobs", 1);
        var content = new DelayedBatch.Content(ByteString.EMPTY, 1, 10, false);
        return new StepLog.Held(offset, enteredMillis, new DelayedBatch(address, dueMillis, 0, content));
    }

    private static StepMover.Action next(List<StepLog.Entry> entries) {
        return new StepMover(STEP, new FixedLog(entries), _ -> new Target.Unavailable()).next(NOW_MILLIS);
    }

    private record FixedLog(List<Entry> entries) implements StepLog {
        @Override
        public int leaderEpoch() {
            return 0;
        }

        @Override
        public long startOffset() {
            return 0;
        }

        @Override
        public long stableOffset() {
            return entries.size();
        }

        @Override
        public long endOffset() {
            return entries.size();
        }

        @Override
        public Page read(long from) {
            return new Page(entries.subList(Math.toIntExact(from), entries.size()), entries.size());
        }
    }
}
