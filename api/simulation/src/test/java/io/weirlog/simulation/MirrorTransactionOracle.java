package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.simulation.WatchedLog.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Judges what a failover makes of transactions, by Y17.
final class MirrorTransactionOracle {
    private final MirrorSim sim;

    /// The site that each result came from, if a failover has kept it together with its offsets or settlements.
    private final Map<String, MirrorSite> finished = new HashMap<>();

    private record Part(WatchedLog log, Entry entry) {}

    MirrorTransactionOracle(MirrorSim sim) {
        this.sim = sim;
    }

    /// A promotion aborts nothing that was committed before the recovery point.
    void aborted(WatchedLog copy, Optional<WatchedLog> source, List<Entry> entries) {
        long recoveryMillis = copy.topic.site.lastCheckpoint.getRecoveryMillis();
        for (var entry : entries) {
            sim.world.count("mirror: committed record aborted");
            source.filter(log -> log.has(entry))
                    .map(log -> log.committed.get(entry.offset()))
                    .ifPresent(original -> check(
                            original.millis() >= recoveryMillis,
                            "Y17: %s has aborted %s, which was committed before the recovery point",
                            copy,
                            entry));
        }
    }

    void failedOver(MirrorSite primary) {
        var former = sim.other(primary);
        finished.clear();
        var transactions = new LinkedHashMap<WatchedLog.Transaction, List<Part>>();
        former.living()
                .filter(topic -> !topic.isCopy() && !topic.isFrail())
                .flatMap(topic -> topic.logs.stream())
                .forEach(log -> log.committed.values().stream()
                        .filter(Entry::isTransactional)
                        .forEach(entry -> transactions
                                .computeIfAbsent(log.transactions.get(entry.offset()), _ -> new ArrayList<>())
                                .add(new Part(log, entry))));
        for (var parts : transactions.values()) {
            var kept = parts.stream().filter(part -> isKept(part, primary)).toList();
            if (!kept.isEmpty()) {
                sim.world.count("mirror: transaction kept");
                parts.forEach(part -> check(
                        isKept(part, primary) || mayLack(part, primary),
                        "Y17: %s has %s without %s of the same transaction",
                        primary,
                        kept.getFirst(),
                        part));
            }
            kept.stream()
                    .filter(part -> part.log().topic.name.equals(MirrorWorkers.RESULTS))
                    .forEach(part -> finished.put(part.entry().value(), former));
        }
        finished.keySet().removeIf(mayRepeat(former, primary)::contains);
    }

    private static boolean isKept(Part part, MirrorSite primary) {
        return primary.topic(part.log().topic.name)
                .flatMap(topic -> topic.log(part.log().partition))
                .filter(log -> log.has(part.entry()))
                .isPresent();
    }

    /// The source may have removed a record before it was copied, and a person may have deleted a copy.
    private boolean mayLack(Part part, MirrorSite primary) {
        return part.entry().offset() < part.log().start
                || part.log().isCompactable(part.entry())
                || primary.topic(part.log().topic.name)
                        .map(sim.oracle.work::wasLeftOut)
                        .orElse(true);
    }

    /// Returns the inputs that may be done again although their results are kept.
    private Set<String> mayRepeat(MirrorSite former, MirrorSite primary) {
        var repeatable = new HashSet<>(sim.oracle.work.delayed());
        var inputs = values(former, MirrorWorkers.INPUT).collect(Collectors.toSet());
        var results =
                values(former, MirrorWorkers.RESULTS).filter(inputs::contains).toList();
        // Nothing fences the group's reader, so its late commit may have moved the group back.
        if (Set.copyOf(results).size() < results.size()) {
            repeatable.addAll(inputs);
        }
        if (Stream.of(MirrorWorkers.INPUT, MirrorWorkers.JOBS, MirrorWorkers.RESULTS)
                .flatMap(name -> primary.topic(name).stream())
                .anyMatch(sim.oracle.work::wasLeftOut)) {
            repeatable.addAll(finished.keySet());
        }
        return repeatable;
    }

    private static Stream<String> values(MirrorSite site, String topic) {
        return site.topic(topic).stream().flatMap(WatchedTopic::entries).map(Entry::value);
    }

    /// Takes a record that a client has written.
    void written(WatchedLog log, Entry entry) {
        var origin = finished.get(entry.value());
        check(
                origin == null || origin.equals(log.topic.site) || !log.topic.name.equals(MirrorWorkers.RESULTS),
                "Y17: %s gets %s again, because it has kept the first result without its offsets or settlements",
                log,
                entry);
    }
}
