package io.weirlog.schemas.avro;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaSource;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;

class InliningTest {
    private static String record(String name, String... types) {
        var fields = new ArrayList<String>();
        for (var type : types) {
            fields.add("{'name':'f" + fields.size() + "','type':" + type + "}");
        }
        return ("{'type':'record','name':'" + name + "','fields':" + fields + "}").replace('\'', '"');
    }

    @Test
    void givesTheTextThatTheLibraryPrints() throws SchemaException {
        var texts = List.of(
                record("a.Money", "{'type':'enum','name':'Currency','symbols':['EUR']}", "['null','Money']"),
                record("b.Line", "{'type':'array','items':'a.Money'}", "{'type':'fixed','name':'a.Code','size':2}"),
                record(
                        "a.Order",
                        "'Currency'",
                        "{'type':'map','values':'b.Line'}",
                        "'Money'",
                        "'Code'",
                        "['null','Order']"));
        var references = new ArrayList<SchemaSource.Reference>();
        var library = new Schema.Parser();
        var expected = "";
        for (var text : texts) {
            var canonical = AvroSchema.parse(new SchemaSource(text, references)).canonical();
            references.add(new SchemaSource.Reference("r" + references.size(), canonical));
            expected = library.parse(text).toString();
        }
        var stored = references.stream().map(SchemaSource.Reference::text).toList();
        assertEquals(expected, Inlining.of(stored.getLast(), stored.subList(0, 2)));
    }

    @Test
    void aLongChainOfReferencesIsRefused() {
        var references = new ArrayList<>(List.of(record("T0")));
        for (int i = 1; i < 200; i++) {
            references.add(record("T" + i, "['null','T" + (i - 1) + "']"));
        }
        var refusal = assertThrows(SchemaException.class, () -> Inlining.of("\"T199\"", references));
        assertTrue(String.valueOf(refusal.getMessage()).contains("300 nested types"), refusal::getMessage);
    }

    @Test
    void theLimitOfOneTextCountsLevelsOfJson() throws SchemaException {
        var nested = new ArrayList<>(List.of("'int'"));
        for (int i = 0; i < 26; i++) {
            nested.add(record("T" + i, "['null'," + nested.getLast() + "]"));
        }
        var _ = AvroSchema.parse(SchemaSource.of(nested.get(25)));
        var refusal = assertThrows(SchemaException.class, () -> AvroSchema.parse(SchemaSource.of(nested.get(26))));
        assertEquals("the schema exceeds the limit of 100 levels of JSON", refusal.getMessage());
    }
}
