package io.weirlog.schemas.avro;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.weirlog.schemas.Meaning;
import io.weirlog.schemas.Reprinter;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaFormat;
import io.weirlog.schemas.SchemaSource;
import io.weirlog.schemas.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AvroMeaningTest {
    private static final int SEEDS = Integer.getInteger("weirlog.schemas.pairs", 60);

    /// Avro's library writes all references out. A lookup finds exactly the versions that the library prints alike.
    @Test
    void aVersionIsFoundAsTheLibraryPrintsIt() throws Exception {
        int withReferences = 0;
        int others = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed * 0x9E3779B97F4A7C15L);
            var schemas = new RandomSchemas(random);
            var texts = schemas.texts();
            var subject = new Subject(SchemaFormat.AVRO);
            var printed = new ArrayList<JsonNode>();
            for (int i = 0; i < 5; i++) {
                int version;
                try {
                    version = subject.add(RandomSchemas.source(i == 0 ? texts : schemas.mutated(texts)));
                } catch (SchemaException invalid) {
                    continue;
                }
                printed.add(Reprinter.MAPPER.readTree(
                        RandomSchemas.byLibrary(subject.fetch(version)).toString()));
            }
            for (int version = 0; version < printed.size(); version++) {
                var own = printed.get(version);
                var alike = IntStream.range(0, printed.size())
                        .filter(other -> printed.get(other).equals(own))
                        .boxed()
                        .toList();
                var sent = SchemaSource.of(Reprinter.print(own.toString(), random));
                assertEquals(alike, subject.lookUp(sent), "seed " + seed + ": " + subject.fetch(version) + "\n" + own);
                withReferences += subject.fetch(version).references().isEmpty() ? 0 : 1;
                others += printed.size() - alike.size();
            }
        }
        assertTrue(withReferences > SEEDS && others > SEEDS, withReferences + " and " + others);
    }

    private static Meaning meaning(String fields) throws SchemaException {
        var text = "{'type':'record','name':'R','fields':[" + fields + "]}";
        return AvroSchema.parse(SchemaSource.of(text.replace('\'', '"'))).meaning();
    }

    @Test
    void numbersMayBeSpelledAsJavaScriptDoes() throws SchemaException {
        var field = "{'name':'a','type':{'type':'array','items':['null','double'],'p':[%s]},'default':[%<s]}";
        assertEquals(meaning(field.formatted("1.0")), meaning(field.formatted("1")));
        var either = "{'name':'a','type':{'type':'array','items':['int','double']},'default':[%s]}";
        assertNotEquals(meaning(either.formatted("1.0")), meaning(either.formatted("1")));
    }

    @Test
    void ordersOfTheWireAndAnnotationsCount() throws SchemaException {
        var a = "{'name':'a','type':['int','long'],'doc':'x'}";
        var b = "{'name':'b','type':{'type':'enum','name':'E','symbols':['X','Y']}}";
        var c = "{'name':'c','type':{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}}";
        var fields = String.join(",", a, b, c);
        for (var other : List.of(
                String.join(",", b, a, c),
                fields.replace("'int','long'", "'long','int'"),
                fields.replace("'X','Y'", "'Y','X'"),
                fields.replace("'scale':2", "'scale':3"),
                fields.replace("'x'", "'y'"))) {
            assertNotEquals(meaning(fields), meaning(other), other);
        }
    }
}
