package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.Commands;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which broker is demoted, and for how long.
class DemotionTest extends DemotionFixture {
    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1", "3, 1"})
    void theCalleeOfALinkThatFailsInOneDirectionIsDemoted(int from, int to) {
        cluster(3);
        partition(2, to, from);
        cutCalls(from, to);

        run(DEMOTED_MILLIS_MAX);

        assertEquals(List.of(to), history);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBrokerWithMostBadLinksIsDemotedThoughTheirReportsComeApart(boolean inbound) {
        cluster(5);
        controller = 3;
        for (int other : List.of(1, 2, 4, 5)) {
            cutCalls(inbound ? other : 3, inbound ? 3 : other);
            run(150);
        }

        run(20_000);

        assertEquals(List.of(3), history);
    }

    @Test
    void theActiveControllerIsSparedUnlessTheOtherEndHasSoleReplicas() {
        cluster(3);
        controller = 1;
        partition(2, 2, 1, 3);
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);
        waitingSince.clear();
        run(20 * HOLD_MILLIS);

        partition(1, 2);
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);

        assertEquals(List.of(2, 0, 1), history);
    }

    /// Its connections recover one by one, so its first reports still have waits from the time of its absence.
    @ParameterizedTest
    @CsvSource({"true, 1500, 0", "false, 1500, 0", "true, 3600, 3"})
    void onlyTheWaitsAfterABrokersReturnCount(boolean fenced, long stuckMillis, int demoted) {
        cluster(3);
        silent.add(2);
        waitingSince.put(List.of(2, 3), nowMillis);
        run(2_800);
        if (fenced) {
            apply(Commands.fence(2, epoch(2)));
            silent.clear();
            run(20_000);
            apply(Commands.unfence(2, epoch(2)));
        }
        silent.clear();

        run(stuckMillis);

        assertEquals(demoted, demoted());
    }

    @ParameterizedTest
    @ValueSource(longs = {2_000, 2_450, 2_900, 10_000})
    void aPausedBrokerIsNotDemotedEvenByTheReportsThatPrecedeItsAnswers(long pauseMillis) {
        cluster(3);
        for (int round = 0; round < 10; round++) {
            silent.add(2);
            waitingSince.put(List.of(1, 2), nowMillis);
            waitingSince.put(List.of(3, 2), nowMillis);
            run(pauseMillis);
            silent.clear();
            beat(2);
            run(200);
            waitingSince.clear();
            run(3_050);
        }

        assertEquals(List.of(), history);
    }

    @Test
    void nobodyIsDemotedWhileAllLinksAreBrokenOrSlow() {
        cluster(3);
        cut(1, 2);
        cut(1, 3);
        cut(2, 3);
        run(10_000);
        waitingSince.clear();

        usual.putAll(Map.of(List.of(1, 2), 900L, List.of(3, 2), 900L, List.of(2, 1), 600L, List.of(1, 3), 150L));
        run(10_000);

        assertEquals(List.of(), history);
    }

    @Test
    void aBrokerIsSlowIfMostOthersOrBothEndsOfALinkSaySo() {
        cluster(3);
        usual.put(List.of(1, 2), 850L);
        run(5_000);
        assertEquals(List.of(), history);

        usual.put(List.of(3, 2), 850L);
        run(1_000);
        usual.clear();
        run(2 * HOLD_MILLIS);
        controller = 1;
        usual.putAll(Map.of(List.of(1, 3), 600L, List.of(3, 1), 600L));
        run(1_000);

        assertEquals(List.of(2, 0, 3), history);
    }

    @Test
    void ofTwoBrokersOneIsDemotedForABrokenLinkButNotForASlowOne() {
        cluster(2);
        usual.putAll(Map.of(List.of(1, 2), 900L, List.of(2, 1), 900L));
        run(10_000);
        assertEquals(List.of(), history);

        controller = 1;
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);
        assertEquals(List.of(2), history);
    }

    @Test
    void aBrokerThatReportsNothingIsNeitherDemotedNorCausesADemotion() {
        withoutReports.add(2);
        cluster(3);
        cut(1, 2);

        run(10_000);

        assertEquals(List.of(), history);
    }

    @Test
    void aSecondFaultWaitsUntilTheFirstHasEndedButNotForItsHoldTime() {
        cluster(5);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);
        cutCalls(3, 4);
        run(10_000);
        assertEquals(List.of(2), history);

        waitingSince.remove(List.of(1, 2));
        run(BEAT_MILLIS + 100);
        assertEquals(List.of(2, 4), history);
    }

    @Test
    void aFlappingLinkIsHeldLongerEachTime() {
        cluster(3);
        for (int round = 0; round < 20; round++) {
            cut(1, 2);
            run(5_000);
            waitingSince.clear();
            run(25_000);
        }

        assertEquals(List.of(1, 0, 1, 0, 1), history);
        assertEquals(4 * HOLD_MILLIS, late.demotions().getFirst().holdMillis());
    }

    @Test
    void aNewControllerContinuesTheDemotionFromItsFirstAnswerOn() {
        cluster(3);
        controller = 1;
        var id = partition(2, 2, 1, 3);
        var ends = partition(2, 2, 1);
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);

        late.deactivate();
        controller = 2;
        beat(3);
        assertEquals(Set.of(id), barred(2));

        run(30_000);
        assertEquals(List.of(2), history);
        assertEquals("2 leads [2, 1]", roles(ends));
    }

    @Test
    void aNewControllerJudgesAFaultThatBeganBeforeItsTerm() {
        cluster(3);
        cutCalls(1, 2);
        run(2_500);

        late.deactivate();
        run(3 * BEAT_MILLIS);

        assertEquals(List.of(2), history);
    }

    @Test
    void aDemotionEndsWithTheBrokersService() {
        cluster(3);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);

        apply(Commands.fence(2, epoch(2)));
        run(100);

        assertEquals(List.of(2, 0), history);
    }

    @Test
    void aLongerSessionToleratesLongerWaits() {
        late = new LateReplicas(60_000);
        cluster(3);
        cutCalls(1, 2);

        run(50_000);
        assertEquals(List.of(), history);
        run(1_100);
        assertEquals(List.of(2), history);
    }
}
