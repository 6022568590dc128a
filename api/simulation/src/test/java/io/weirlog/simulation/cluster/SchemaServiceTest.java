package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.Schemas;
import io.weirlog.client.WeirlogException;
import io.weirlog.coordinator.schemas.IdBlock;
import io.weirlog.coordinator.schemas.Policy;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaError;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@VirtualTime
class SchemaServiceTest {
    private static final OptionalInt NONE = OptionalInt.empty();
    private static final String A = "{'name':'a','type':'int'}";
    private static final String B = "{'name':'b','type':'int'}";
    private static final String B_WITH_DEFAULT = "{'name':'b','type':'int','default':0}";

    private static SchemaDefinition record(String name, String... fields) {
        var text = "{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}";
        return SchemaDefinition.newBuilder().setText(text.replace('\'', '"')).build();
    }

    private static String refused(SchemaError error, Executable call) {
        var refusal = assertThrows(WeirlogException.class, call);
        assertEquals(error.name(), refusal.metadata().get("schema_error"), refusal::getMessage);
        return refusal.getMessage();
    }

    @Test
    @Tag("slow")
    void oneNodeKeepsItsRulesAcrossARestart() {
        var cluster = withSchemas(1).startAll();
        var node = cluster.node(1);
        checkLevels(node.client().schemas());
        checkDescriptors(node);
        var deleted = checkReferencesAndDeletion(node.client().schemas());

        cluster.restart(1);
        var schemas = cluster.node(1).client().schemas();
        assertEquals(List.of("levels", "proto"), schemas.subjects("", true));
        int leaped = schemas.register("new", record("New")).getId();
        assertTrue(leaped > 100 * IdBlock.IDS, () -> "a copy of the node would also give out the id " + leaped);
        var imported = RegisterSchemaRequest.newBuilder()
                .setSubject("old")
                .setSchema(record("Old"))
                .setVersion(7);
        refused(
                SchemaError.SCHEMA_ERROR_NOT_PERMITTED,
                () -> schemas.register(imported.setId(900).build()));
        schemas.setMode("old", SchemaMode.SCHEMA_MODE_IMPORT, false);
        refused(
                SchemaError.SCHEMA_ERROR_NOT_PERMITTED,
                () -> schemas.register(imported.setId(deleted.getId()).build()));
        assertEquals(
                7, schemas.register(imported.setId(900).build()).getVersion().getVersion());
        assertEquals(leaped + 1, schemas.register("newer", record("Newer")).getId());
    }

    private static VirtualCluster withSchemas(int nodes) {
        return new VirtualCluster(nodes, nodes).with(NodeKeys.SCHEMAS_PORT, "8081");
    }

    private static SchemaDefinition large(int number, int bytes) {
        var text = "{'type':'fixed','name':'F%d','size':1,'doc':'%s'}".formatted(number, "x".repeat(bytes));
        return SchemaDefinition.newBuilder().setText(text.replace('\'', '"')).build();
    }

    @Test
    @Tag("slow")
    void aQuotaStopsOneTeamAndAFillingRegistryIsExplained() {
        var node = withSchemas(1)
                .with(RequestKeys.SCHEMAS_MAX_BYTES, "1MiB")
                .startAll()
                .node(1);
        var schemas = node.client().schemas();
        var admin = node.client().admin();
        var limit = Map.of(CapacityKey.SCHEMA_BYTES, 200_000L);
        admin.access().alterCapacityQuota(new CapacitySubject.Topics("shop-"), limit, Set.of(), Optional.empty());
        schemas.register("shop-a", large(0, 120_000));
        var message = refused(SchemaError.SCHEMA_ERROR_FULL, () -> schemas.register("shop-b", large(1, 100_000)));
        assertTrue(message.contains("quota of 200000"), message);
        await(
                "the quota's use",
                () -> admin.access().listCapacityQuotas().getFirst().used().getOrDefault(CapacityKey.SCHEMA_BYTES, 0L)
                        > 120_000);

        for (int i = 1; i <= 8; i++) {
            schemas.register("other-" + i, large(i, 100_000));
        }
        await("the notice", () -> admin.health().notices().toString().contains("the schema registry holds"));
        var cluster = ExplainRequest.newBuilder()
                .setCluster(ClusterSubject.getDefaultInstance())
                .build();
        await(
                "the largest subjects",
                () -> ExplainServiceGrpc.newBlockingStub(node.channel)
                        .explain(cluster)
                        .toString()
                        .contains("The largest subjects are shop-a with 117.9 KiB, other-1"));
    }

    private static void checkLevels(Schemas schemas) {
        var first = schemas.register("levels", record("R", A));
        assertEquals(first, schemas.register("levels", record("R", " " + A)));
        var message =
                refused(SchemaError.SCHEMA_ERROR_INCOMPATIBLE, () -> schemas.register("levels", record("R", A, B)));
        assertTrue(message.contains("R.b") && message.contains("version 1"), message);
        assertEquals(
                2, schemas.register("levels", record("R", A, B_WITH_DEFAULT)).getVersion());
        // The first reads only version 2, and both versions read it. The second reads both, and neither reads it.
        Map.of(
                        record("R", A, B),
                        "NONE BACKWARD FORWARD FORWARD_TRANSITIVE FULL",
                        record("R"),
                        "NONE BACKWARD BACKWARD_TRANSITIVE")
                .forEach((schema, expected) -> {
                    var passed = new ArrayList<String>();
                    for (var level : Policy.Level.values()) {
                        schemas.setLevel("levels", CompatibilityLevel.valueOf("COMPATIBILITY_LEVEL_" + level));
                        if (schemas.check("levels", schema, NONE).getCompatible()) {
                            passed.add(level.name());
                        }
                    }
                    assertEquals(expected, String.join(" ", passed));
                });
        assertEquals(first, schemas.lookUp("levels", record("R", A)));
        refused(SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND, () -> schemas.lookUp("levels", record("R")));
        refused(SchemaError.SCHEMA_ERROR_VERSION_NOT_FOUND, () -> schemas.get("levels", OptionalInt.of(3)));
        refused(SchemaError.SCHEMA_ERROR_INVALID_SCHEMA, () -> schemas.register("bad", record("R", "{")));
        refused(SchemaError.SCHEMA_ERROR_INVALID_SUBJECT, () -> schemas.register(":.context:s", record("R")));
    }

    private static void checkDescriptors(VirtualNode node) {
        var text = SchemaDefinition.newBuilder()
                .setType(SchemaType.SCHEMA_TYPE_PROTOBUF)
                .setText("syntax = \"proto3\"; message M { int32 a = 1; }");
        var version = node.client().schemas().register("proto", text.build());
        var descriptor = SchemaServiceGrpc.newBlockingStub(node.channel)
                .getSchema(GetSchemaRequest.newBuilder()
                        .setGuid(version.getGuid())
                        .setSerialized(true)
                        .build())
                .getSchema();
        assertNotEquals(version.getSchema(), descriptor);
        assertEquals(version, node.client().schemas().register("proto", descriptor));
    }

    private static SchemaVersion checkReferencesAndDeletion(Schemas schemas) {
        var reference = SchemaReference.newBuilder()
                .setName("Money")
                .setSubject("money")
                .setVersion(-1);
        var order = record("Order", "{'name':'price','type':'Money'}").toBuilder()
                .addReferences(reference)
                .build();
        refused(SchemaError.SCHEMA_ERROR_INVALID_SCHEMA, () -> schemas.register("order", order));
        var money = schemas.register("money", record("Money", A));
        var version = schemas.register("order", order);
        assertEquals(
                money.getId(), schemas.get(version.getId()).getDependencies(0).getId());
        assertEquals(List.of(version.getId()), schemas.referrers("money", 1));
        refused(SchemaError.SCHEMA_ERROR_STILL_REFERENCED, () -> schemas.delete("money", NONE, false));
        refused(SchemaError.SCHEMA_ERROR_SUBJECT_NOT_SOFT_DELETED, () -> schemas.delete("order", NONE, true));
        for (boolean permanent : List.of(false, true)) {
            assertEquals(version.getSchema(), schemas.get(version.getId()).getSchema());
            assertEquals(List.of(1), schemas.delete("order", NONE, permanent));
            assertEquals(List.of(1), schemas.delete("money", OptionalInt.of(1), permanent));
        }
        refused(SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND, () -> schemas.get(version.getId()));
        return version;
    }

    @Test
    @Tag("slow")
    void brokersAgreeOnIdsAndSurviveTheCoordinator() throws Exception {
        var cluster = withSchemas(3).startAll();
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        var calls = IntStream.range(0, 18)
                .<Callable<SchemaVersion>>mapToObj(i -> () -> cluster.node(1 + i % 3)
                        .client()
                        .schemas()
                        .register("s", record("R", "{'name':'f" + i / 2 + "','type':'int','default':0}")));
        var versions = new HashSet<SchemaVersion>();
        for (var answer : calls.map(threads::submit).toList()) {
            versions.add(answer.get());
        }
        assertEquals(9, versions.size());
        assertEquals(9, versions.stream().map(SchemaVersion::getId).distinct().count());
        for (int stopped = 1; stopped <= 3; stopped++) {
            cluster.stop(stopped);
            var schemas = cluster.node(1 + stopped % 3).client().schemas();
            versions.forEach(version -> assertEquals(
                    version.getSchema(), schemas.get(version.getId()).getSchema()));
            var next = schemas.register("t" + stopped, record("T" + stopped));
            assertTrue(versions.stream().allMatch(version -> version.getId() < next.getId()));
            versions.add(next);
            cluster.start(stopped);
        }
    }

    @Test
    void aBrokerWithoutThePortRefusesAndCreatesNoTopic() {
        var node = new VirtualCluster(1, 1).startAll().node(1);
        var refusal = assertThrows(
                WeirlogException.class, () -> node.client().schemas().subjects("", false));
        assertTrue(refusal.getMessage().contains("schemas.port"), refusal::getMessage);
        var absent =
                assertThrows(WeirlogException.class, () -> node.client().admin().describeTopic(InternalTopics.SCHEMAS));
        assertEquals(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, absent.reason());
    }
}
