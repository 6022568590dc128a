package io.weirlog.bench.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.HealthProblem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VerdictsTest {
    private final Verdicts verdicts = new Verdicts();

    @Test
    void aDemotionCountsOnceHoweverManyBrokersAnnounceIt() {
        verdicts.heard(3, Set.of(), Set.of(1), 500);
        verdicts.begin(List.of(2), 1_000);
        verdicts.heard(3, Set.of(), Set.of(1), 2_000);
        verdicts.heard(1, Set.of(2), Set.of(), 4_000);
        verdicts.heard(2, Set.of(2), Set.of(), 4_100);
        verdicts.heard(1, Set.of(), Set.of(), 20_000);
        verdicts.heard(1, Set.of(2), Set.of(), 25_000);

        assertEquals(new Verdicts.Summary(Map.of(2, 3.0), Map.of(), Map.of(), 2), verdicts.end());
    }

    @Test
    void healthMustNameAVictimInTheFirstLineOfAProblem() {
        verdicts.begin(List.of(2), 1_000);
        verdicts.checked(
                List.of(new HealthProblem("FENCED_BROKERS", 1, "1 broker is down: broker 21\n node 2")), 2_000);
        assertTrue(verdicts.awaitsHealth());

        verdicts.checked(List.of(new HealthProblem("LATE_LINKS", 1, "1 link: from broker 1 to broker 2")), 3_000);
        assertFalse(verdicts.awaitsHealth());
        assertEquals(Map.of("LATE_LINKS", 2.0), verdicts.end().named());
    }
}
