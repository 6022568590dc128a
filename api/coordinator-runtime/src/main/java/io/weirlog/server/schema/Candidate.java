package io.weirlog.server.schema;

import io.weirlog.schemas.ParsedSchema;
import io.weirlog.v1.SchemaDefinition;
import java.util.List;

/// A client's schema.
///
/// @param given has a type, and a version number in each reference
/// @param sent differs from `parsed` if the maps had to be abbreviated
record Candidate(SchemaDefinition given, List<Integer> referenceIds, ParsedSchema parsed, ParsedSchema sent) {
    /// @param normalize abbreviates all maps, because a serializer that normalizes does not count their entries
    static Candidate of(SchemaWork work, ResolvedSchema schema, boolean normalize) {
        var parsed = work.parse(schema.given(), schema.dependencies());
        var abbreviation = parsed.abbreviation();
        if (abbreviation.isPresent() && normalize) {
            var shorter = of(work, schema.withText(abbreviation.get().text()), normalize);
            return new Candidate(shorter.given(), shorter.referenceIds(), shorter.parsed(), parsed);
        }
        return new Candidate(schema.given(), schema.referenceIds(), parsed, parsed);
    }

    SchemaDefinition stored(boolean normalize) {
        return given.toBuilder()
                .setText(normalize ? parsed.normalized() : parsed.canonical())
                .build();
    }
}
