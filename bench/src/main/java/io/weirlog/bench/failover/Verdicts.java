package io.weirlog.bench.failover;

import io.weirlog.client.HealthProblem;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What a cluster has made of the present fault: whom it has demoted or fenced, and whether health has named a victim.
/// Times are milliseconds of the machine's clock. Thread-safe.
final class Verdicts {
    private static final Pattern NODE = Pattern.compile("\\b(?:broker|node) ([0-9]+)");

    /// @param demoted each broker with the seconds from the fault's start until its first demotion
    /// @param fenced the same for fencings
    /// @param named the same for the kinds of health's problems that have named a victim
    /// @param demotions how many demotions have begun
    record Summary(
            Map<Integer, Double> demoted, Map<Integer, Double> fenced, Map<String, Double> named, int demotions) {
        @Override
        public String toString() {
            return "demoted: %s; fenced: %s; health named a victim: %s"
                    .formatted(text(demoted, "nobody"), text(fenced, "nobody"), text(named, "no"));
        }

        private static String text(Map<?, Double> seconds, String none) {
            return seconds.isEmpty()
                    ? none
                    : seconds.entrySet().stream()
                            .map(one -> String.format(Locale.ROOT, "%s after %.1f s", one.getKey(), one.getValue()))
                            .collect(Collectors.joining(", "));
        }
    }

    private record View(Set<Integer> demoted, Set<Integer> fenced) {}

    private final Map<Integer, View> views = new HashMap<>();
    private final Map<Integer, Double> demoted = new TreeMap<>();
    private final Map<Integer, Double> fenced = new TreeMap<>();
    private final Map<String, Double> named = new TreeMap<>();
    /// Each demotion is announced by many brokers, so each of them has its own count.
    private final Map<Integer, Integer> demotions = new HashMap<>();

    private List<Integer> victims = List.of();
    private long begunMillis;
    private long lastMillis;

    synchronized void begin(List<Integer> victims, long nowMillis) {
        this.victims = victims;
        begunMillis = nowMillis;
        List.of(demoted, fenced, named, demotions).forEach(Map::clear);
    }

    /// Only changes count, because a broker that is cut off repeats what it knew before.
    synchronized void heard(int from, Set<Integer> demotedNow, Set<Integer> fencedNow, long nowMillis) {
        var before = views.getOrDefault(from, new View(Set.of(), Set.of()));
        views.put(from, new View(demotedNow, fencedNow));
        demotions.merge(from, addNew(demoted, before.demoted(), demotedNow, nowMillis), Integer::sum);
        addNew(fenced, before.fenced(), fencedNow, nowMillis);
    }

    private int addNew(Map<Integer, Double> first, Set<Integer> before, Set<Integer> now, long nowMillis) {
        var added = now.stream().filter(id -> !before.contains(id)).toList();
        for (int id : added) {
            if (first.putIfAbsent(id, (nowMillis - begunMillis) / 1e3) == null) {
                lastMillis = nowMillis;
            }
        }
        return added.size();
    }

    /// The lines after a message's first give advice, which may mention any node.
    synchronized void checked(List<HealthProblem> problems, long nowMillis) {
        for (var problem : problems) {
            if (NODE.matcher(problem.message().lines().findFirst().orElse(""))
                    .results()
                    .anyMatch(node -> victims.contains(Integer.valueOf(node.group(1))))) {
                named.putIfAbsent(problem.kind(), (nowMillis - begunMillis) / 1e3);
            }
        }
    }

    synchronized boolean awaitsHealth() {
        return !victims.isEmpty() && named.isEmpty();
    }

    synchronized int brokersHeard() {
        return views.size();
    }

    /// Returns when a broker was last demoted or fenced for the first time in its fault.
    synchronized long lastMillis() {
        return lastMillis;
    }

    synchronized Summary end() {
        victims = List.of();
        int count = demotions.values().stream().reduce(0, Math::max);
        return new Summary(new TreeMap<>(demoted), new TreeMap<>(fenced), new TreeMap<>(named), count);
    }
}
