package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verdicts on several brokers, and on brokers that flap.
class DemotedRackTest extends DemotionFixture {

    private static final List<Integer> A = List.of(1, 4);
    private static final List<Integer> B = List.of(2, 5);
    private static final List<Integer> C = List.of(3, 6);

    private void cut(List<Integer> some, List<Integer> others) {
        some.forEach(one -> others.forEach(other -> cut(one, other)));
    }

    private void awayFor(long millis, int... brokers) {
        IntStream.of(brokers).forEach(silent::add);
        run(3_000);
        IntStream.of(brokers).forEach(broker -> apply(Commands.fence(broker, epoch(broker))));
        run(millis - 3_000);
        silent.clear();
        IntStream.of(brokers).forEach(broker -> apply(Commands.unfence(broker, epoch(broker))));
    }

    @Test
    void theCheaperRackOfACutCableIsDemotedUntilItIsMended() {
        cluster("abcabc");
        var led = partition(2, 3, 5, 1);
        var followed = partition(2, 2, 6, 4);
        partition(2, 5, 3, 1);
        cut(B, C);

        run(DEMOTED_MILLIS_MAX);
        assertEquals(C, verdict());
        assertEquals("5 leads [5, 1]", roles(led));
        assertEquals("2 leads [2, 4]", roles(followed));
        run(30_000);
        assertEquals(C, verdict());

        waitingSince.clear();
        run(HOLD_MILLIS + 2 * BEAT_MILLIS);
        assertEquals(List.of(), verdict());
    }

    @Test
    void oneBrokerThatLosesARackOrEverybodyIsDemotedAlone() {
        cluster("abcabc");
        C.forEach(other -> cutCalls(5, other));
        run(10_000);
        assertEquals(List.of(5), verdict());

        cut(List.of(5), List.of(1, 2, 3, 4, 6));
        run(10_000);
        assertEquals(List.of(5), verdict());
    }

    @Test
    void theRackThatIsDemotedAlreadyIsPreferredAndNoSecondOneJoinsIt() {
        cluster("abcabc");
        partition(1, 2);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);
        waitingSince.clear();

        cut(B, C);
        run(DEMOTED_MILLIS_MAX);
        assertEquals(B, verdict());
        cut(1, 4);
        run(10_000);
        assertEquals(B, verdict());

        waitingSince.clear();
        controller = 1;
        cut(A, C);
        run(DEMOTED_MILLIS_MAX);
        assertEquals(C, verdict());
    }

    @Test
    void atMostHalfOfTheBrokersAreDemotedIfAllShareARack() {
        cluster("aaa");
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);
        waitingSince.clear();

        cutCalls(1, 3);
        run(DEMOTED_MILLIS_MAX);

        assertEquals(List.of(3), verdict());
    }

    @Test
    void theMinimumIsCountedWithoutAllDemotedReplicas() {
        cluster("abcabc");
        partition(1, 3);
        var needed = partition(2, 2, 5, 1);
        var unreachable = partition(3, 3, 2, 5, 4);
        var spare = partition(2, 2, 5, 3, 1);
        cut(B, C);

        run(10_000);

        assertEquals(B, verdict());
        assertEquals("1 leads [2, 5, 1]", roles(needed));
        assertEquals("4 leads [3, 2, 5, 4]", roles(unreachable));
        assertFalse(late.mayPreferredLead(image(), unreachable));
        assertEquals("3 leads [3, 1]", roles(spare));
        assertEquals(Set.of(spare), barred(2));
        assertEquals(Set.of(spare), barred(5));
    }

    @Test
    void aNewControllerContinuesTheWholeVerdictAlsoInTheDemotedRack() {
        cluster("abcabc");
        var id = partition(2, 1, 5, 3);
        cut(B, C);
        run(DEMOTED_MILLIS_MAX);

        late.deactivate();
        controller = 2;
        beat(4);

        assertEquals(Set.of(id), barred(5));
        run(30_000);
        assertEquals(B, verdict());
    }

    @Test
    void aThirdOfNinetyNineBrokersIsDemotedAndEachHearsOnlyOfItsOwnPartitions() {
        cluster("abc".repeat(33));
        var ids = IntStream.range(0, 33)
                .mapToObj(i -> topic(3, 2, 3 * i + 2, 3 * i + 3, 3 * i + 1))
                .toList();
        var c = IntStream.rangeClosed(1, 33).map(i -> 3 * i).boxed().toList();
        // With so many brokers, the probes of one broker are spread over a second.
        for (int one : c) {
            for (int other = 2; other < 99; other += 3) {
                waitingSince.put(List.of(one, other), nowMillis + (one + other) % 10 * 100L);
                waitingSince.put(List.of(other, one), nowMillis + one * other % 10 * 100L);
            }
        }

        run(4_000);

        assertEquals(c, verdict());
        assertEquals("98 leads [98, 97]", roles(ids.getLast()));
        assertEquals(
                Set.of(new BrokerId(99)),
                late.barred(new BrokerId(98), nowMillis).keySet());
    }

    @Test
    void aBrokerThatIsFencedAgainSoonIsDemotedAtEachReturnAndForLonger() {
        cluster("---");
        awayFor(4_000, 2);
        run(3_000);
        assertEquals(List.of(), history);

        awayFor(4_000, 2);
        var id = partition(2, 2, 1, 3);
        run(BEAT_MILLIS + 100);
        assertEquals("1 leads [1, 3]", roles(id));
        assertTrue(late.demotions().getFirst().flaps());

        awayFor(4_000, 2);
        run(2 * HOLD_MILLIS - BEAT_MILLIS);
        assertEquals(Set.of(id), barred(2));
        run(3 * BEAT_MILLIS);
        assertEquals(List.of(2, 0, 2, 0), history);
    }

    @Test
    void fencingsThatAreFarApartOrHitMostBrokersAreNoFlaps() {
        cluster("---");
        for (int round = 0; round < 3; round++) {
            awayFor(4_000, 2);
            run(HOLD_MILLIS);
        }
        for (int round = 0; round < 3; round++) {
            awayFor(4_000, 1, 2, 3);
            run(1_000);
        }

        assertEquals(List.of(), history);
    }

    @Test
    void theFirstBrokerToBeFencedInAnOutageOfAllDoesNotFlap() {
        cluster("---");
        for (int round = 0; round < 3; round++) {
            apply(Commands.fence(1, epoch(1)));
            awayFor(4_000, 1, 2, 3);
            run(1_000);
        }

        assertEquals(List.of(), history);
    }

    @Test
    void theLossOfAnotherRackLiftsTheBarsAndADemotedRackKeepsItsOwnPartitions() {
        cluster("abcabc");
        partition(1, 2);
        partition(1, 5);
        var spread = partition(2, 1, 2, 3);
        var inside = partition(2, 3, 6);
        cut(B, C);
        run(10_000);
        assertEquals(C, verdict());
        assertEquals(Set.of(spread), barred(3));

        B.forEach(broker -> apply(Commands.fence(broker, epoch(broker))));
        run(BEAT_MILLIS);

        assertEquals(Set.of(), barred(3));
        assertTrue(roles(inside).endsWith(" leads [3, 6]"));
        run(HOLD_MILLIS);
        assertEquals(List.of(), verdict());
    }

    @Test
    void aReviewFollowsAHeartbeatThatChangesNoMetadata() {
        cluster("ab-ab-");
        var id = partition(2, 1, 2, 3);
        silent.add(1);
        cut(B, C);
        run(10_000);
        assertEquals(B, verdict());
        assertEquals("1 leads [1, 2, 3]", roles(id));

        silent.clear();
        run(2 * BEAT_MILLIS);

        assertEquals("1 leads [1, 3]", roles(id));
    }

    @Test
    void oneOfTwoRacksIsDemotedAndStaysWhereTheMinimumNeedsIt() {
        cluster("abab");
        var id = partition(2, 1, 2, 4);
        cut(List.of(1, 3), List.of(2, 4));
        controller = 1;

        run(10_000);

        assertEquals(List.of(2, 4), verdict());
        assertTrue(image().partition(id).orElseThrow().inSyncReplicas().size() >= 2, roles(id));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartsAreNoFlaps(boolean drains) {
        cluster("---");
        awayFor(4_000, 2);
        for (int round = 0; round < 3; round++) {
            run(1_000);
            if (drains) {
                apply(Commands.drain(2, epoch(2)));
            }
            apply(Commands.fence(2, epoch(2)));
            run(1_000);
            apply(Commands.register(2));
        }
        run(1_000);

        assertEquals(List.of(), history);
    }
}
