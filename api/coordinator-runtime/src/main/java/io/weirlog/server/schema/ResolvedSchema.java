package io.weirlog.server.schema;

import io.weirlog.coordinator.schemas.SchemaChecks;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaDependency;
import io.weirlog.v1.SchemaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A client's schema with all that it references, before any parser has seen it.
///
/// @param given has a type, and a version number in each reference
record ResolvedSchema(SchemaDefinition given, List<Integer> referenceIds, List<SchemaDependency> dependencies) {
    /// Blocks while it asks the coordinator for the references.
    static ResolvedSchema of(SchemaCalls calls, String subject, SchemaDefinition given) {
        SchemaChecks.subject(subject);
        var schema = given.toBuilder();
        if (given.getType() == SchemaType.SCHEMA_TYPE_UNSPECIFIED) {
            schema.setType(SchemaType.SCHEMA_TYPE_AVRO);
        }
        SchemaChecks.definition(SchemaMessages.definition(schema.build()));
        var dependencies = given.getReferencesCount() == 0
                ? List.<SchemaDependency>of()
                : calls.await(call -> call.setResolve(schema.clone().clearText()))
                        .getResolved()
                        .getDependenciesList();
        var byName = dependencies.stream()
                .collect(Collectors.toMap(one -> one.getReference().getName(), Function.identity()));
        var ids = new ArrayList<Integer>();
        for (int i = 0; i < given.getReferencesCount(); i++) {
            var resolved =
                    Objects.requireNonNull(byName.get(given.getReferences(i).getName()));
            schema.setReferences(i, resolved.getReference());
            ids.add(resolved.getId());
        }
        return new ResolvedSchema(schema.build(), ids, dependencies);
    }

    ResolvedSchema withText(String text) {
        return new ResolvedSchema(given.toBuilder().setText(text).build(), referenceIds, dependencies);
    }
}
