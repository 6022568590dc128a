package io.weirlog.schemas.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weirlog.schemas.Reprinter;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaFormat;
import io.weirlog.schemas.SchemaSource;
import io.weirlog.schemas.Subject;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonMeaningTest {
    private static final int SEEDS = Integer.getInteger("weirlog.schemas.pairs", 40);

    private static SchemaSource source(String main, String common) {
        return new SchemaSource(main, List.of(new SchemaSource.Reference("common.json", common)));
    }

    /// A lookup finds its version, and none for which networknt's validator judges a document differently.
    @Test
    void aVersionIsFoundAsJacksonPrintsIt() throws Exception {
        int distinguished = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var schemas = new RandomSchemas(seed);
            var random = new Random(seed);
            var first = schemas.bundle();
            first.withObjectProperty("main").put("title", "in €");
            var bundles = List.of(first, schemas.mutate(first), schemas.mutate(first));
            var subject = new Subject(SchemaFormat.JSON);
            for (var bundle : bundles) {
                var escaped = bundle.path("main").toString().replace("€", "\\" + "u20ac");
                subject.add(source(escaped, bundle.path("common").toString()));
            }
            for (int version = 0; version < bundles.size(); version++) {
                var stored = subject.fetch(version);
                var found = subject.lookUp(source(
                        Reprinter.print(stored.text(), random),
                        Reprinter.print(stored.references().getFirst().text(), random)));
                assertTrue(found.contains(version), "seed " + seed + ": " + stored);
                int other = (version + 1) % bundles.size();
                if (differ(schemas, bundles.get(version), bundles.get(other))) {
                    assertFalse(found.contains(other), "seed " + seed + ": " + bundles);
                    distinguished++;
                }
            }
        }
        assertTrue(distinguished > SEEDS / 4, distinguished + " pairs");
    }

    private static boolean differ(RandomSchemas schemas, ObjectNode one, ObjectNode other) {
        var first = JsonPairsTest.library(one);
        var second = JsonPairsTest.library(other);
        return Stream.generate(() -> Stream.of(schemas.document(one), schemas.document(other)))
                .limit(15)
                .flatMap(documents -> documents)
                .anyMatch(document -> first.validate(document).isEmpty()
                        != second.validate(document).isEmpty());
    }

    @Test
    void onlyOrdersWithoutMeaningAreIgnored() throws SchemaException {
        assertEquals(
                JsonRulesTest.parse("{'required':['a','b'],'maximum':100.0}").meaning(),
                JsonRulesTest.parse("{'maximum':1e2,'required':['b','a']}").meaning());
        for (var form : List.of(
                "{'items':[%s]}", "{'default':[%s]}", "{'anyOf':[%s],'properties':{'a':{'$ref':'#/anyOf/0'}}}")) {
            assertNotEquals(
                    JsonRulesTest.parse(form.formatted("{'type':'null'},{}")).meaning(),
                    JsonRulesTest.parse(form.formatted("{},{'type':'null'}")).meaning(),
                    form);
        }
    }
}
