package io.weirlog.server.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.controller.LinkDelay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkWatchTest {
    private static final BrokerId OTHER = new BrokerId(2);
    private static final BrokerEpoch EPOCH = new BrokerEpoch(7);

    private final LinkWatch watch = new LinkWatch(0);
    private final Map<BrokerId, BrokerEpoch> others = new TreeMap<>(Map.of(OTHER, EPOCH));
    private final List<LinkWatch.Probe> inFlight = new ArrayList<>();
    private long nowMillis;
    private long reverseWaitMillis;
    private int sent;

    /// @param answers the times at which the other brokers run
    private void run(long millis, LongPredicate answers) {
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += LinkWatch.TICK_MILLIS;
            var probes = watch.tick(nowMillis, others);
            sent += probes.size();
            inFlight.addAll(probes);
            if (answers.test(nowMillis)) {
                inFlight.forEach(probe -> watch.answered(nowMillis, probe, reverseWaitMillis));
                inFlight.clear();
            }
        }
    }

    private LinkDelay delay() {
        return watch.delays(nowMillis).stream().findFirst().orElse(new LinkDelay(OTHER, EPOCH, 0, 0));
    }

    @Test
    void aGoodLinkIsProbedTwiceASecondAndNotReported() {
        run(10_000, _ -> true);

        assertEquals(20, sent);
        assertEquals(List.of(), watch.delays(nowMillis));
        assertEquals(Map.of(OTHER, 400L), watch.silences(nowMillis));
    }

    @Test
    void aWaitGoesOnOverFailedProbesUntilOneIsAnswered() {
        run(1_000, _ -> false);
        watch.failed(inFlight.removeFirst(), new LinkWatch.Failure("Connection refused", true));
        run(2_000, _ -> false);

        assertEquals(2, sent);
        assertEquals(2_900, delay().waitMillis());
        assertEquals(Optional.of(new LinkWatch.Failure("Connection refused", true)), watch.error(OTHER));

        run(100, _ -> true);
        assertEquals(List.of(), watch.delays(nowMillis), "one long wait is not the usual one");
        assertEquals(Optional.empty(), watch.error(OTHER));
    }

    @Test
    void aProbeOfTheOtherBrokerEndsItsSilenceButNotTheWait() {
        run(3_000, _ -> false);
        watch.calledBy(nowMillis, OTHER);

        assertEquals(Map.of(OTHER, 0L), watch.silences(nowMillis));
        assertEquals(2_900, delay().waitMillis());
    }

    @Test
    void aBrokerIsUnreachableIfMostOthersWaitForItAndTheirProbesDoNotArrive() {
        var third = new BrokerId(3);
        others.put(third, EPOCH);
        run(3_000, _ -> true);
        assertFalse(watch.isUnreachable(nowMillis, 1_500), "the others do not try");

        reverseWaitMillis = 2_000;
        run(500, _ -> true);
        assertTrue(watch.isUnreachable(nowMillis, 1_500));

        watch.calledBy(nowMillis, third);
        run(1_400, _ -> true);
        assertFalse(watch.isUnreachable(nowMillis, 1_500));

        run(2_000, _ -> false);
        assertFalse(watch.isUnreachable(nowMillis, 1_500), "the others may be dead");
    }

    @Test
    void theOwnPauseDoesNotCount() {
        run(100, _ -> false);
        nowMillis += 60_000;
        assertEquals(250, delay().waitMillis());

        run(200, _ -> false);
        assertEquals(350, delay().waitMillis());
        assertEquals(Map.of(OTHER, 350L), watch.silences(nowMillis));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 200, 300, 400, 500, 600, 700, 800, 900})
    void aBrokerThatRunsATenthOfEachSecondHasALongUsualWaitWithinSevenSeconds(int phase) {
        run(7_000, now -> now % 1_000 == phase);
        assertTrue(delay().usualMillis() >= 800, delay().toString());

        run(7_000, _ -> true);
        assertEquals(0, delay().usualMillis());
    }

    @Test
    void aNewIncarnationIsMeasuredAnew() {
        run(3_000, _ -> false);
        var old = inFlight.removeFirst();
        others.put(OTHER, new BrokerEpoch(8));
        run(300, _ -> false);
        watch.answered(nowMillis, old, 0);

        assertEquals(new LinkDelay(OTHER, new BrokerEpoch(8), 200, 0), delay());
    }

    @Test
    void anAbandonedLinkIsProbedAnewThoughItsProbeIsStuck() {
        run(3_000, _ -> false);
        assertEquals(List.of(), watch.abandon(nowMillis, 4_000));
        assertEquals(List.of(OTHER), watch.abandon(nowMillis, 2_000));
        run(300, _ -> false);
        watch.failed(inFlight.removeFirst(), new LinkWatch.Failure("no answer", false));

        assertEquals(2, sent);
        assertEquals(200, delay().waitMillis());
        assertEquals(Optional.empty(), watch.error(OTHER));
    }

    @Test
    void manyBrokersShareAHundredProbesASecond() {
        IntStream.rangeClosed(2, 101).forEach(id -> others.put(new BrokerId(id), EPOCH));
        run(10_000, _ -> true);

        assertEquals(1_000, sent);
        assertTrue(watch.silences(nowMillis).values().stream().allMatch(millis -> millis < 1_000));
    }
}
