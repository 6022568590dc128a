package io.weirlog.deploy.compatibility;

import static io.weirlog.v1.SchemaType.SCHEMA_TYPE_AVRO;
import static io.weirlog.v1.SchemaType.SCHEMA_TYPE_PROTOBUF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMetadata;
import io.weirlog.v1.SchemaTags;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/// What the registry stores from feature level 5 on: metadata, the setting `normalize`, an edition of Protobuf, and a
/// written-out map entry.
final class KeptSchemaDetails {
    private static final String DESCRIBED = "owners";

    private static final SchemaMetadata METADATA = SchemaMetadata.newBuilder()
            .putProperties("team", "billing")
            .putTags("Owner.name", SchemaTags.newBuilder().addNames("PII").build())
            .build();

    private static final Map<String, SchemaDefinition> SCHEMAS = new TreeMap<>(Map.of(
            DESCRIBED,
            KeptSchemas.schema(
                            SCHEMA_TYPE_AVRO,
                            "{'type': 'record', 'name': 'Owner', 'fields': [{'name': 'name', 'type': 'string'}]}")
                    .toBuilder()
                    .setMetadata(METADATA)
                    .build(),
            "editions",
            KeptSchemas.schema(SCHEMA_TYPE_PROTOBUF, "edition = '2023'; message Note { string text = 1; }"),
            "payments-value",
            KeptSchemas.schema(SCHEMA_TYPE_PROTOBUF, """
                    syntax = 'proto3';
                    message Order {
                      repeated LabelsEntry labels = 1;
                      message LabelsEntry { option map_entry = true; string key = 1; string value = 2; }
                      message Paid { int32 paid_cents = 1; }
                    }
                    """)));

    private KeptSchemaDetails() {}

    /// This comes before [KeptSchemas#write], whose listing then has the ids and the texts of these schemas.
    static void write(WeirlogClient client) {
        SCHEMAS.forEach(client.schemas()::register);
        client.schemas().setNormalize(DESCRIBED, Optional.of(true));
    }

    /// Checks the part that a restore brings back too. Registering the schemas again must add no version.
    static void check(WeirlogClient client) {
        var schemas = client.schemas();
        int id = schemas.get(DESCRIBED, OptionalInt.empty()).getVersion().getId();
        assertEquals(METADATA, schemas.get(id).getSchema().getMetadata());
        assertTrue(schemas.settings(DESCRIBED).getEffective().getNormalize());
        SCHEMAS.forEach((subject, schema) ->
                assertEquals(1, schemas.register(subject, schema).getVersion(), subject));
    }
}
