package io.weirlog.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private final TestClass light = new TestClass("log", "Light", "", 1, false, false);
    private final TestClass heavy = new TestClass("log", "Heavy", "", 9, false, false);
    private final TestClass alone = new TestClass("deploy", "Alone", "", 1, true, false);

    @Test
    void warmModulesAndHeavyClassesGoFirstAndIdleTimeAdmitsMore() {
        var schedule = new Schedule(Tier.QUICK, 1, List.of(light, heavy, alone));
        assertEquals(List.of(alone, heavy), started(schedule, false));
        assertEquals(List.of(light), started(schedule, true));
    }

    @Test
    void longClassesKeepTheirOrderAndMayNeedTheMachine() {
        assertEquals(List.of(light, heavy), started(new Schedule(Tier.LONG, 4, List.of(light, heavy, alone)), true));
        var schedule = new Schedule(Tier.LONG, 4, List.of(alone, light));
        assertEquals(List.of(alone), started(schedule, true));
        schedule.ended(alone, false);
        assertEquals(List.of(light), started(schedule, true));
    }

    private static List<TestClass> started(Schedule schedule, boolean hasIdleTime) {
        return Stream.generate(() -> schedule.start(List.of("deploy"), hasIdleTime))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }
}
