package io.weirlog.deploy.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.deploy.Records;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMetadata;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.SchemaVersion;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Registers schemas of the three formats in turn, and writes each id to a topic that demands schemas. Each schema must
/// keep its id and its version, and every node must serve it.
final class RegistryLoad extends SteppedLoad {
    private static final String TOPIC = "events";
    private static final String SUBJECT = TOPIC + "-value";
    private static final int FORMATS = 3;

    private final FullCluster cluster;
    private final Producer producer;
    private final List<Integer> ids = new ArrayList<>();

    RegistryLoad(FullCluster cluster) {
        super(cluster, Duration.ofSeconds(2), FORMATS);
        this.cluster = cluster;
        cluster.operator().schemas().setLevel(SUBJECT, CompatibilityLevel.COMPATIBILITY_LEVEL_NONE);
        cluster.createTopic(TOPIC, 1, Map.of("value.schema.required", "true"));
        producer = client.producer();
    }

    @Override
    void step(int number) {
        var version = client.schemas().register(SUBJECT, schema(number));
        assertEquals(number + 1, version.getVersion());
        ids.add(version.getId());
        // A serializer registers its schema at each start, so both versions must recognise each other's schemas.
        int earlier = number / 2;
        assertEquals(
                ids.get(earlier),
                client.schemas().register(SUBJECT, schema(earlier)).getId());
        var value = ByteBuffer.allocate(6).putInt(1, version.getId());
        producer.send(ProducerRecord.of(TOPIC, value.array())).join();
    }

    private static SchemaDefinition schema(int number) {
        var name = "Event" + number;
        return switch (number % FORMATS) {
            case 0 ->
                schema(SchemaType.SCHEMA_TYPE_AVRO, "{'type': 'record', 'name': '" + name + "', 'fields': []}")
                        .toBuilder()
                        .setMetadata(SchemaMetadata.newBuilder().putProperties("step", name))
                        .build();
            case 1 -> schema(SchemaType.SCHEMA_TYPE_PROTOBUF, "syntax = 'proto3'; message " + name + " {}");
            default -> schema(SchemaType.SCHEMA_TYPE_JSON, "{'title': '" + name + "'}");
        };
    }

    private static SchemaDefinition schema(SchemaType type, String text) {
        return SchemaDefinition.newBuilder()
                .setType(type)
                .setText(text.replace('\'', '"'))
                .build();
    }

    @Override
    String check(int steps) {
        assertEquals(steps, Set.copyOf(ids).size(), ids::toString);
        var all = ListSchemaVersionsRequest.newBuilder().setSubject(SUBJECT).setIncludeSchemas(true);
        var versions = client.schemas().versions(all.build());
        assertEquals(ids, versions.stream().map(SchemaVersion::getId).toList());
        for (int number = 0; number < steps; number++) {
            assertEquals(
                    ids.get(number),
                    client.schemas().lookUp(SUBJECT, schema(number)).getId());
        }
        for (int id = 1; id <= FullCluster.NODES; id++) {
            try (var node = cluster.operatorAt(id)) {
                versions.forEach(one -> assertEquals(
                        one.getSchema(), node.schemas().get(one.getId()).getSchema()));
            }
        }
        var written = Records.committed(client, TOPIC).stream()
                .map(record ->
                        ByteBuffer.wrap(Objects.requireNonNull(record.value())).getInt(1));
        assertEquals(ids, written.toList());
        return steps + " schemas registered, each with a record";
    }
}
