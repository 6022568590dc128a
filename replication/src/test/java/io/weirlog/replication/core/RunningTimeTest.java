package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RunningTimeTest {
    @Test
    void aStallCountsAsOneTickAndPunctualTicksCountWhole() {
        var time = new RunningTime(1_000);
        assertEquals(
                List.of(1_510L, 2_010L, 2_010L, 2_710L, 3_210L, 3_710L),
                Stream.of(1_510L, 40_000L, 40_000L, 40_700L, 42_000L, 44_000L)
                        .map(time::tick)
                        .toList());
    }
}
