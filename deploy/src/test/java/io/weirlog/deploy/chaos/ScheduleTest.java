package io.weirlog.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.chaos.Schedule.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private static final Set<Kind> ALL = Set.copyOf(Kind.all());
    private static final int STEPS = 100;

    private static List<Step> steps(long seed, Set<Kind> allowed) {
        return Stream.generate(new Schedule(seed, allowed, OptionalInt.empty())::next)
                .limit(STEPS)
                .toList();
    }

    @Test
    void theSeedDecidesTheSteps() {
        assertEquals(steps(1, ALL), steps(1, ALL));
        assertNotEquals(steps(1, ALL), steps(2, ALL));
    }

    @Test
    void theNumberOfNodesChangesNoStep() {
        var schedule = new Schedule(1, ALL, OptionalInt.of(Schedule.NODES_IN_THREE_RACKS));
        assertEquals(Schedule.NODES_IN_THREE_RACKS, schedule.nodes());
        assertEquals(steps(1, ALL), Stream.generate(schedule::next).limit(STEPS).toList());
    }

    @Test
    void eachKindOccursAndOnlyTheFirstStepUpgrades() {
        var first = new HashSet<Boolean>();
        LongStream.range(0, 30).forEach(seed -> {
            var steps = steps(seed, ALL);
            var later = new HashSet<Kind>();
            for (var step : steps.subList(1, STEPS)) {
                step.fault().ifPresent(later::add);
                step.operation().ifPresent(later::add);
            }
            assertTrue(later.add(Operation.UPGRADE), "a later step upgrades");
            assertEquals(ALL, later);
            var upgrades = steps.getFirst().operation().equals(Optional.of(Operation.UPGRADE));
            assertEquals(new Schedule(seed, ALL, OptionalInt.empty()).upgradesNext(), upgrades);
            assertTrue(!upgrades || steps.getFirst().fault().orElseThrow().suitsRelease());
            first.add(upgrades);
        });
        assertEquals(Set.of(true, false), first);
    }

    @Test
    void aKindThatIsLeftOutChangesNoOtherStep() {
        var fewer = new HashSet<>(ALL);
        fewer.removeAll(List.of(Fault.POWER_CUT, Operation.UPGRADE));
        LongStream.range(0, 30).forEach(seed -> {
            var unaffected = steps(seed, ALL).stream()
                    .filter(step -> step.fault().filter(fewer::contains).isPresent())
                    .filter(step -> !step.operation().equals(Optional.of(Operation.UPGRADE)))
                    .toList();
            var left = steps(seed, fewer).stream().filter(step -> step.fault().isPresent());
            assertEquals(unaffected.subList(0, 50), left.limit(50).toList());
        });
    }
}
