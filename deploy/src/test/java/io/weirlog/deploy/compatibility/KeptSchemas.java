package io.weirlog.deploy.compatibility;

import static io.weirlog.v1.SchemaType.SCHEMA_TYPE_AVRO;
import static io.weirlog.v1.SchemaType.SCHEMA_TYPE_JSON;
import static io.weirlog.v1.SchemaType.SCHEMA_TYPE_PROTOBUF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.Schemas;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Command;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;

/// A registry with references in each format, deleted and imported versions, and settings. A topic that demands schemas
/// has a record of each format.
final class KeptSchemas {
    /// This file has the release's own listing of the registry.
    private static final String LISTING = "schemas.txt";

    private static final String TOPIC = "receipts";
    private static final String VALUES = TOPIC + "-value";
    private static final String DRAFTS = "drafts";
    private static final String IMPORTS = "imports";
    private static final int IMPORTED_ID = 5_000;
    private static final int PURGED_ID = 4_000;
    private static final SchemaDefinition PURGED = schema(SCHEMA_TYPE_AVRO, "'boolean'");
    private static final String DECODED = "{\"price\":{\"cents\":7}}";

    /// @param name the name by which `receipt` references `money`, and the subject of `money`
    /// @param payload the encoding of [#DECODED]
    private record Format(SchemaType type, String name, String money, String receipt, String payload) {
        SchemaDefinition referenced() {
            return schema(type, money);
        }

        SchemaDefinition referrer() {
            var reference =
                    SchemaReference.newBuilder().setName(name).setSubject(name).setVersion(1);
            return schema(type, receipt).toBuilder().addReferences(reference).build();
        }

        ProducerRecord record(int id) {
            var bytes = payload.getBytes(UTF_8);
            return ProducerRecord.of(
                    TOPIC,
                    ByteBuffer.allocate(5 + bytes.length)
                            .putInt(1, id)
                            .put(5, bytes)
                            .array());
        }
    }

    private static final List<Format> FORMATS = List.of(
            new Format(
                    SCHEMA_TYPE_AVRO,
                    "shop.Money",
                    "{'type': 'record', 'name': 'shop.Money', 'fields': [{'name': 'cents', 'type': 'int'}]}",
                    "{'type': 'record', 'name': 'Receipt', 'fields': [{'name': 'price', 'type': 'shop.Money'}]}",
                    "\016"),
            new Format(
                    SCHEMA_TYPE_PROTOBUF,
                    "money.proto",
                    "syntax = 'proto3'; package shop; message Money { int32 cents = 1; }",
                    "syntax = 'proto3'; package shop; import 'money.proto'; message Receipt { Money price = 1; }",
                    "\000\012\002\010\007"),
            new Format(
                    SCHEMA_TYPE_JSON,
                    "money.json",
                    "{'type': 'object', 'properties': {'cents': {'type': 'integer'}}}",
                    "{'type': 'object', 'properties': {'price': {'$ref': 'money.json'}}}",
                    DECODED));

    private KeptSchemas() {}

    static void write(WeirlogClient client, int replicas, Path folder) throws IOException {
        var schemas = client.schemas();
        schemas.setLevel(VALUES, CompatibilityLevel.COMPATIBILITY_LEVEL_NONE);
        KeptData.create(client, TOPIC, 1, replicas, Map.of("value.schema.required", "true"));
        try (var producer = client.producer()) {
            for (var format : FORMATS) {
                schemas.register(format.name(), format.referenced());
                int id = schemas.register(VALUES, format.referrer()).getId();
                producer.send(format.record(id)).join();
            }
        }
        schemas.register(DRAFTS, schema(SCHEMA_TYPE_AVRO, "'int'"));
        schemas.register(DRAFTS, schema(SCHEMA_TYPE_AVRO, "'long'"));
        schemas.delete(DRAFTS, OptionalInt.of(1), false);

        schemas.setMode(IMPORTS, SchemaMode.SCHEMA_MODE_IMPORT, false);
        var imported = RegisterSchemaRequest.newBuilder().setSubject(IMPORTS);
        schemas.register(
                imported.setSchema(PURGED).setId(PURGED_ID).setVersion(3).build());
        schemas.register(imported.setSchema(schema(SCHEMA_TYPE_AVRO, "'string'"))
                .setId(IMPORTED_ID)
                .setVersion(7)
                .build());
        schemas.delete(IMPORTS, OptionalInt.of(3), false);
        schemas.delete(IMPORTS, OptionalInt.of(3), true);
        schemas.setMode(IMPORTS, SchemaMode.SCHEMA_MODE_READONLY, false);
        schemas.setLevel("", CompatibilityLevel.COMPATIBILITY_LEVEL_FULL_TRANSITIVE);
        Files.write(folder.resolve(LISTING), list(schemas));
    }

    static SchemaDefinition schema(SchemaType type, String text) {
        return SchemaDefinition.newBuilder()
                .setType(type)
                .setText(text.replace('\'', '"'))
                .build();
    }

    private static List<String> list(Schemas schemas) {
        var all = ListSchemaVersionsRequest.newBuilder().setIncludeDeleted(true);
        var lines = new ArrayList<String>();
        for (var one : schemas.versions(all.build())) {
            var settings = schemas.settings(one.getSubject()).getEffective();
            var stored = schemas.get(one.getId());
            lines.add("%s version %d, deleted: %s, %s, %s"
                    .formatted(
                            one.getSubject(),
                            one.getVersion(),
                            one.getDeleted(),
                            settings.getLevel(),
                            settings.getMode()));
            lines.add("id %d, %s, %s"
                    .formatted(one.getId(), stored.getGuid(), stored.getSchema().getType()));
            stored.getDependenciesList()
                    .forEach(other -> lines.add(other.getReference().getName() + " is id " + other.getId()));
            stored.getSchema().getText().lines().forEach(lines::add);
        }
        return lines;
    }

    /// Checks the part that a restore brings back too. The schemas are registered again, as a serializer does at
    /// each start. That must add no version.
    static void check(WeirlogClient client, Path folder) throws IOException {
        var schemas = client.schemas();
        var expected = Files.readAllLines(folder.resolve(LISTING));
        assertEquals(expected, list(schemas));
        for (var format : FORMATS) {
            schemas.register(format.name(), format.referenced());
            int id = schemas.register(VALUES, format.referrer()).getId();
            assertEquals(List.of(id), schemas.referrers(format.name(), 1));
        }
        assertEquals(expected, list(schemas));
    }

    /// Decodes the release's records, and checks that its ids and its rules still hold.
    static void goOn(WeirlogClient client, String address) {
        var consume = "consume %s --from earliest --decode value --max-records %d -b %s --token %s"
                .formatted(TOPIC, FORMATS.size(), address, AdminSession.TOKEN);
        assertEquals(
                Collections.nCopies(FORMATS.size(), DECODED),
                Command.run(consume.split(" ")).success());

        var schemas = client.schemas();
        var wider = schema(SCHEMA_TYPE_AVRO, "'double'");
        assertFalse(schemas.check(DRAFTS, wider, OptionalInt.empty()).getCompatible());
        // The stricter rules refuse this change, whichever release has founded the cluster.
        schemas.setLevel("moves", CompatibilityLevel.COMPATIBILITY_LEVEL_BACKWARD);
        schemas.register("moves", schema(SCHEMA_TYPE_PROTOBUF, "message A {}"));
        var moved = schema(SCHEMA_TYPE_PROTOBUF, "message New {} message A {}");
        var move = RegisterSchemaRequest.newBuilder()
                .setSubject("moves")
                .setSchema(moved)
                .build();
        var objection = assertThrows(WeirlogException.class, () -> schemas.register(move))
                .toString();
        assertTrue(objection.contains("MESSAGE_MOVED"), objection);
        assertEquals(PURGED_ID, schemas.register("returns", PURGED).getId());
        // A subject also finds its versions by text and by meaning. A new one gets the id only by the fingerprint.
        for (var format : FORMATS) {
            assertEquals(
                    schemas.lookUp(VALUES, format.referrer()).getId(),
                    schemas.register("copy-" + format.name(), format.referrer()).getId());
        }
        int id = schemas.register(VALUES, wider).getId();
        assertTrue(id > IMPORTED_ID, () -> "a new schema got the id " + id);
        try (var producer = client.producer()) {
            var avro = FORMATS.getFirst();
            producer.send(avro.record(schemas.lookUp(VALUES, avro.referrer()).getId()))
                    .join();
            var refusal = assertThrows(CompletionException.class, producer.send(avro.record(IMPORTED_ID))::join);
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_RECORD,
                    assertInstanceOf(WeirlogException.class, refusal.getCause()).reason());
        }
    }
}
