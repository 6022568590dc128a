package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Event.Schema;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An id names one schema and a schema has one id (S1). Every broker knows an acknowledged id (S2), and no
/// acknowledged version is lost. The history must have no deletions and no imports.
final class SchemaRules {
    private SchemaRules() {}

    static void check(Recording recording, Findings findings) {
        var acknowledged = recording
                .all(Event.Registered.class)
                .map(Event.Registered::version)
                .distinct()
                .toList();
        var kept = recording.all(Event.Kept.class).map(Event.Kept::version).collect(Collectors.toSet());
        var read = recording
                .all(Event.SchemaRead.class)
                .map(Event.SchemaRead::schema)
                .toList();
        var all = Stream.concat(
                        Stream.concat(acknowledged.stream(), kept.stream()).map(Event.Version::schema), read.stream())
                .distinct()
                .toList();
        sharing(all, Schema::id)
                .forEach(same -> findings.add(Kind.ID_REUSED, "one id names several schemas: %s", same));
        sharing(all, Schema::name)
                .forEach(same -> findings.add(Kind.DUPLICATE, "one schema has several ids: %s", same));
        acknowledged.stream()
                .filter(version -> !kept.contains(version))
                .forEach(version -> findings.add(Kind.LOST, "%s was acknowledged and is gone", version));
        recording
                .all(Event.IdDenied.class)
                .forEach(denial -> findings.add(
                        Kind.ID_UNKNOWN,
                        "%s was told of the acknowledged id %d: %s",
                        denial.client(),
                        denial.id(),
                        denial.error()));
        findings.count("schema versions", acknowledged.size());
        if (acknowledged.isEmpty() || read.isEmpty()) {
            findings.add(Kind.VACUOUS, "no schema was registered and read");
        }
    }

    private static Stream<List<Schema>> sharing(List<Schema> distinct, Function<Schema, Object> key) {
        return distinct.stream().collect(Collectors.groupingBy(key)).values().stream()
                .filter(same -> same.size() > 1);
    }
}
