package io.weirlog.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SampleConditionTest {
    @Test
    void oneOfThreeSamplesInARowHasEachTest() {
        for (var name : new String[] {"a", "b", "c", "ProgramFaultsTest"}) {
            assertEquals(1, samplesWith(name, false), name);
        }
    }

    @Test
    void noSampleHasItOnceTheTimeIsOver() {
        assertEquals(0, samplesWith("late", true));
    }

    @Test
    void oneThatStartedInTimeMayBeRepeated() {
        assertEquals(1, samplesWith("repeated", false));
        assertEquals(1, samplesWith("repeated", true));
    }

    @Test
    void allMeansAllEvenThen() {
        assertFalse(SampleCondition.decide("a", 3, "all", true).isDisabled());
    }

    @Test
    void aPlainRunLeavesItOut() {
        assertTrue(SampleCondition.decide("a", 3, "", false).isDisabled());
    }

    private static long samplesWith(String name, boolean over) {
        return IntStream.range(100, 103)
                .mapToObj(sample -> SampleCondition.decide(name, 3, Integer.toString(sample), over))
                .filter(result -> !result.isDisabled())
                .count();
    }
}
