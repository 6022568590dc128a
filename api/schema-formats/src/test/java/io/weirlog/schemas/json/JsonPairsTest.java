package io.weirlog.schemas.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the verdicts against networknt's validator, which gets the original texts here.
class JsonPairsTest {
    private static final int DOCUMENTS_PER_PAIR = 60;

    private int compatible;
    private int compatibleWithDocuments;
    private int documents;
    private int incompatible;
    private int refuted;

    @Test
    void readersAcceptTheDocumentsOfCompatibleWriters() throws SchemaException {
        run(Integer.getInteger("weirlog.schemas.pairs", 60));
    }

    @Test
    @Tag("long")
    void tenThousandPairs() throws SchemaException {
        run(10_000);
    }

    private void run(int pairs) throws SchemaException {
        for (int seed = 0; seed < pairs; seed++) {
            var random = new RandomSchemas(seed);
            var first = random.bundle();
            var second = random.mutate(first);
            check(random, seed % 2 == 0 ? first : second, seed % 2 == 0 ? second : first, seed);
        }
        String counts =
                "%d pairs: %d compatible (%d with documents, %d distinct documents), %d incompatible (%d with a counterexample)"
                        .formatted(pairs, compatible, compatibleWithDocuments, documents, incompatible, refuted);
        System.out.println(counts);
        assertTrue(compatible > pairs / 5 && incompatible > pairs / 8, counts);
        assertTrue(compatibleWithDocuments > compatible * 0.6 && documents > 5 * compatible, counts);
        // The documents must be able to expose a wrong verdict.
        assertTrue(refuted > incompatible / 3, counts);
    }

    private void check(RandomSchemas random, ObjectNode writer, ObjectNode reader, int seed) throws SchemaException {
        String pair = "seed " + seed + "\nwriter " + writer + "\nreader " + reader + "\n";
        var ours = parse(writer);
        boolean verdict = parse(reader).obstaclesToReading(ours).isEmpty();
        var normalized = JsonSchema.parse(source(ours.normalized(), writer));
        assertEquals(ours.normalized(), normalized.normalized(), pair);
        assertEquals(List.of(), parse(writer).obstaclesToReading(ours), pair);

        var writes = library(writer);
        var reads = library(reader);
        var tried = new HashSet<JsonNode>();
        int found = 0;
        boolean rejected = false;
        for (int i = 0; i < DOCUMENTS_PER_PAIR; i++) {
            var document = random.document(writer);
            if (!tried.add(document)) {
                continue;
            }
            boolean valid = writes.validate(document).isEmpty();
            if (i < 10) {
                assertEquals(valid, encodes(ours, document), () -> pair + "encode " + document);
            }
            if (valid) {
                found++;
                var errors = reads.validate(document);
                assertTrue(errors.isEmpty() || !verdict, () -> pair + document + " " + errors);
                rejected |= !errors.isEmpty();
            }
        }
        if (verdict) {
            compatible++;
            compatibleWithDocuments += Math.min(found, 1);
            documents += found;
        } else {
            incompatible++;
            refuted += rejected ? 1 : 0;
        }
    }

    private static boolean encodes(ParsedSchema schema, JsonNode document) {
        try {
            return schema.encode(document.toString(), Optional.empty()).length > 0;
        } catch (SchemaException e) {
            return false;
        }
    }

    private static ParsedSchema parse(ObjectNode bundle) throws SchemaException {
        return JsonSchema.parse(source(bundle.path("main").toString(), bundle));
    }

    private static SchemaSource source(String text, ObjectNode bundle) {
        return new SchemaSource(
                text,
                List.of(new SchemaSource.Reference(
                        "common.json", bundle.path("common").toString())));
    }

    static Schema library(ObjectNode bundle) {
        var texts = Map.of(RandomSchemas.REFERENCE, bundle.path("common").toString());
        var config = SchemaRegistryConfig.builder().preloadSchema(false).build();
        return SchemaRegistry.withDefaultDialect(
                        SpecificationVersion.DRAFT_7,
                        builder -> builder.schemas(texts).schemaRegistryConfig(config))
                .getSchema(bundle.path("main"));
    }
}
