package io.weirlog.coordinator.schemas;

import io.weirlog.coordinator.schemas.SchemaAnswers.Dependency;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects all that a schema references, directly or not. Where references disagree about a name, the schema's own
/// reference counts, and otherwise the first by name.
final class Dependencies {
    private final SchemaStore store;
    private final Definition root;
    private final VersionIndex versions;
    private final Map<String, Definition.Reference> direct = new HashMap<>();
    private final Set<String> visited = new HashSet<>();
    private final List<Dependency> found = new ArrayList<>();
    private long bytes;

    private Dependencies(SchemaStore store, Definition root, boolean withDeleted) {
        this.store = store;
        this.root = root;
        this.versions = store.versions(withDeleted);
        root.references().forEach(reference -> direct.put(reference.name(), reference));
    }

    static List<Dependency> of(SchemaStore store, Definition schema, boolean withDeleted) {
        var dependencies = new Dependencies(store, schema, withDeleted);
        dependencies.visitReferences(schema);
        return dependencies.found;
    }

    /// The order is that of the names, so that one fingerprint has one meaning.
    private void visitReferences(Definition schema) {
        schema.references().stream()
                .sorted(Comparator.comparing(Definition.Reference::name))
                .toList()
                .forEach(reference -> visit(direct.getOrDefault(reference.name(), reference)));
    }

    private void visit(Definition.Reference reference) {
        if (!visited.add(reference.name())) {
            return;
        }
        SchemaChecks.limit(visited.size(), SchemaChecks.DEPENDENCIES_MAX, "or more references");
        var isLatest = reference.target().version() == 0 || reference.target().version() == -1;
        var version = (isLatest ? versions.latest(reference.target().subject()) : versions.get(reference.target()))
                .orElseThrow(() -> SchemaRefusal.invalidSchema("the reference '%s' names %s, which does not exist"
                        .formatted(reference.name(), reference.target())));
        var schema = store.schema(version.id());
        if (schema.type() != root.type()) {
            throw SchemaRefusal.invalidSchema(
                    "the reference '" + reference.name() + "' names a schema of another type");
        }
        bytes += schema.bytes();
        SchemaChecks.limit(bytes, SchemaChecks.DEPENDENCY_BYTES_MAX, "or more bytes in its references");
        visitReferences(schema);
        found.add(
                new Dependency(new Definition.Reference(reference.name(), version.key()), version.id(), schema.text()));
    }
}
