package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.v1.GetSchemaResponse;
import io.weirlog.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the registry's answers in all clusters of a run (S1 to S6). It knows only what clients have seen.
final class SchemaOracle {
    private final SimWorld world;
    private final Map<Integer, Seen> seen = new HashMap<>();
    private final Map<String, Integer> ids = new HashMap<>();

    /// The ids of versions that no client deletes.
    private final NavigableMap<Integer, Acknowledged> kept = new TreeMap<>();

    private final List<Loss> losses = new ArrayList<>();

    /// The registry may have lost the registrations that were under way between these times.
    private record Loss(long fromMillis, long toMillis) {}

    /// @param committedEnd that of the main topic's first partition
    private record Acknowledged(long requestedMillis, long millis, long committedEnd) {}

    private record Seen(String guid, String text, long millis) {}

    SchemaOracle(SimWorld world) {
        this.world = world;
    }

    /// The first cluster has run on after the disaster's copy, but the later clusters continue from that moment.
    void goBackTo(long millis) {
        seen.values().removeIf(one -> one.millis() >= millis);
    }

    /// The registrations since this time may be lost, until [#endLosses]. A lost schema may get a second id, but no id
    /// a second schema.
    void mayLoseSince(long millis) {
        losses.add(new Loss(millis, Long.MAX_VALUE));
    }

    /// Registrations that begin from now on are safe again.
    void endLosses() {
        losses.replaceAll(loss -> new Loss(loss.fromMillis(), Math.min(loss.toMillis(), world.nowMillis())));
    }

    private boolean isAtRisk(int id) {
        var known = Objects.requireNonNull(kept.get(id));
        return losses.stream()
                .anyMatch(loss -> known.millis() >= loss.fromMillis() && known.requestedMillis() <= loss.toMillis());
    }

    void saw(SchemaVersion version) {
        saw(version.getId(), version.getGuid(), version.getSchema().getText());
    }

    void saw(GetSchemaResponse schema) {
        saw(schema.getId(), schema.getGuid(), schema.getSchema().getText());
    }

    private void saw(int id, String guid, String text) {
        var before = seen.computeIfAbsent(id, _ -> new Seen(guid, text, world.nowMillis()));
        check(
                before.guid().equals(guid) && before.text().equals(text),
                "S1: the id %s names %s after %s",
                id,
                text,
                before);
        int first = ids.computeIfAbsent(guid, _ -> id);
        check(first == id || !losses.isEmpty(), "S1: %s has the ids %s and %s", text, first, id);
    }

    /// Checks one state of the whole registry.
    void sawAll(List<SchemaVersion> versions) {
        versions.forEach(this::saw);
        var sizes = new HashMap<String, Integer>();
        for (var version : versions) {
            if (version.getSubject().startsWith(SimSchemas.KEPT) && !version.getDeleted()) {
                int size = version.getSchema().getText().length();
                var before = sizes.put(version.getSubject(), size);
                check(before == null || before < size, "S3: %s cannot read its predecessor", version);
            }
            for (var reference : version.getSchema().getReferencesList()) {
                check(
                        versions.stream()
                                .anyMatch(target -> target.getSubject().equals(reference.getSubject())
                                        && target.getVersion() == reference.getVersion()
                                        && (version.getDeleted() || !target.getDeleted())),
                        "S4: %s references a deleted version",
                        version);
            }
        }
    }

    void keep(int id, long requestedMillis, long committedEnd) {
        kept.putIfAbsent(id, new Acknowledged(requestedMillis, world.nowMillis(), committedEnd));
    }

    List<Integer> keptIds() {
        return List.copyOf(kept.keySet());
    }

    Optional<Integer> anyKept(Random random) {
        return kept.isEmpty() ? Optional.empty() : Optional.of(keptIds().get(random.nextInt(kept.size())));
    }

    /// Returns the ids that were acknowledged before this time, and before the record at this offset was committed.
    List<Integer> keptBefore(long millis, long offset) {
        return kept.entrySet().stream()
                .filter(one ->
                        one.getValue().millis() < millis && one.getValue().committedEnd() <= offset)
                .map(Map.Entry::getKey)
                .toList();
    }

    void missed(int id) {
        check(isAtRisk(id), "S2: the acknowledged id %s is unknown", id);
    }

    void requireAll(List<Integer> owed, List<SchemaVersion> versions, String rule) {
        var missing = new TreeSet<>(owed);
        versions.forEach(version -> missing.remove(version.getId()));
        if (!losses.isEmpty()) {
            owed.forEach(id -> world.count(isAtRisk(id) ? "schemas: id at risk" : "schemas: id owed despite a loss"));
        }
        missing.removeIf(this::isAtRisk);
        check(missing.isEmpty(), "%s: the ids %s are lost", rule, missing);
    }
}
