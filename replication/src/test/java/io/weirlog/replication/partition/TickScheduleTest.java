package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class TickScheduleTest {
    private final TickSchedule<Integer> schedule = new TickSchedule<>();

    @Test
    void aRestingPartitionIsVisitedOnlyAtItsDeadlines() {
        for (var i = 0; i < 1_000; i++) {
            schedule.wake(i);
        }
        var visits = 0;
        for (var now = 0L; now <= 60_000; now += 500) {
            for (var partition : schedule.due(now)) {
                visits++;
                schedule.rest(partition, now + 30_000);
            }
        }
        assertEquals(3_000, visits);
    }

    @Test
    void aWokenPartitionLearnsOfItsLastSkippedTickOnce() {
        schedule.wake(1);
        schedule.due(500);
        schedule.rest(1, 2_000);
        assertEquals(OptionalLong.empty(), schedule.wake(1));
        assertEquals(List.of(1), schedule.due(1_000));
        schedule.rest(1, 9_000);
        assertEquals(List.of(), schedule.due(2_000), "its former deadline is void");
        assertEquals(OptionalLong.of(2_000), schedule.wake(1));
        assertEquals(OptionalLong.empty(), schedule.wake(1));
    }

    @Test
    void aRemovedPartitionGetsNoTick() {
        schedule.wake(1);
        schedule.wake(2);
        schedule.rest(1, 1_000);
        schedule.remove(1);
        schedule.remove(2);
        assertEquals(List.of(), schedule.due(1_000));
    }
}
