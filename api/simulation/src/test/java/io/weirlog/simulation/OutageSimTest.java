package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.simulation.Outage.Kind;
import io.weirlog.simulation.SteadyLoad.Client;
import io.weirlog.simulation.SteadyLoad.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No single fault stops a client for longer than its bound, in virtual time and with the default timers. Each line of
/// the output has an [Outage] and the longest waits in seconds, during the fault and after it.
///
/// Only the outages of three nodes run by default.
/// `-Dweirlog.outages.only='3 (KILL|PAUSE).*'` chooses outages, `-Dweirlog.outages.seed=2` other timings, and
/// `-Dweirlog.outages.seconds=60` the length of all faults. `-Dweirlog.outages.story=true` prints all events.
class OutageSimTest {
    private static final String ONLY = System.getProperty("weirlog.outages.only", "3 .*");
    private static final long SEED = Long.getLong("weirlog.outages.seed", 1);
    private static final int THREADS =
            Integer.getInteger("weirlog.outages.threads", Runtime.getRuntime().availableProcessors());
    private static final long DEMOTION_MILLIS_MAX = 10_000;

    @Test
    @Tag("slow")
    void clientsGoOnWhileTheLinkBetweenTwoFollowersIsBroken() {
        assertEquals(List.of(), run(new Outage(3, Kind.LINK, 2, 3), 8));
    }

    @Test
    @Tag("long")
    void clientsGoOnDuringEachFault() {
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            var runs = Stream.of(3, 5)
                    .flatMap(nodes -> Stream.of(Kind.values()).flatMap(kind -> Outage.all(nodes, kind).stream()))
                    .filter(outage -> outage.toString().matches(ONLY))
                    .map(outage -> CompletableFuture.supplyAsync(() -> run(outage, seconds(outage)), threads))
                    .toList();
            assertFalse(runs.isEmpty(), "no outage matches " + ONLY);
            assertEquals(
                    List.of(), runs.stream().flatMap(run -> run.join().stream()).toList());
        }
    }

    /// Five nodes have 70 outages, each twice as costly. Theirs still outlast every bound and the timeout of a call.
    private static long seconds(Outage outage) {
        return Long.getLong("weirlog.outages.seconds", outage.nodes() == 3 ? 60 : 12);
    }

    /// Returns the missed bounds.
    private static List<String> run(Outage outage, long seconds) {
        var story = Optional.of(System.out).filter(_ -> Boolean.getBoolean("weirlog.outages.story"));
        var run = SimRun.outage(outage, SEED, seconds * 1000, story);
        if (run.failure().isPresent()) {
            run.failure().get().printStackTrace(System.out);
            return List.of(outage + ": " + run.failure().get());
        }
        var misses = misses(outage.kind(), run.counts());
        System.out.println(line(outage, run.counts()) + (misses.isEmpty() ? "" : ", MISSED: " + misses));
        return misses.stream().map(miss -> outage + ": " + miss).toList();
    }

    private static String line(Outage outage, Map<String, Long> results) {
        var line = new StringBuilder("%-20s".formatted(outage));
        for (var client : Client.values()) {
            line.append(String.format(
                    Locale.ROOT,
                    " %s %.1f/%.1f",
                    client.name().toLowerCase(Locale.ROOT),
                    waitMillis(results, Phase.FAULT, client) / 1000.0,
                    waitMillis(results, Phase.RETURN, client) / 1000.0));
        }
        return line + ", " + results.get(OutageSim.LEADER_MOVES) + " leader moves";
    }

    private static long waitMillis(Map<String, Long> results, Phase phase, Client client) {
        return results.getOrDefault(SteadyLoad.name(phase, client), 0L);
    }

    private static List<String> misses(Kind kind, Map<String, Long> results) {
        var misses = new ArrayList<String>();
        for (var client : Client.values()) {
            for (var phase : List.of(Phase.FAULT, Phase.RETURN)) {
                if (waitMillis(results, phase, client) > kind.waitMillisMax) {
                    misses.add(SteadyLoad.name(phase, client) + " waits " + waitMillis(results, phase, client) + " ms");
                }
            }
        }
        if (kind == Kind.SHORT_PAUSE && results.getOrDefault(OutageSim.LEADER_MOVES, 0L) > 0) {
            misses.add("leaders move");
        }
        if (results.getOrDefault(OutageSim.LEADER_RETURNS, 0L) > 0) {
            misses.add("leaders move back during the fault");
        }
        if (kind == Kind.SLOW_NODE && results.getOrDefault(OutageSim.LAST_LEAD_MILLIS, 0L) > DEMOTION_MILLIS_MAX) {
            misses.add("the slow node leads for " + results.get(OutageSim.LAST_LEAD_MILLIS) + " ms");
        }
        return misses;
    }
}
