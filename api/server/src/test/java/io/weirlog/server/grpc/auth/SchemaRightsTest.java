package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.Refusals.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaRequest;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.ListSubjectsRequest;
import io.weirlog.v1.ListSubjectsResponse;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaVersion;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class SchemaRightsTest {
    private static RegisterSchemaRequest.Builder schema(String subject, String type) {
        return RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setSchema(SchemaDefinition.newBuilder().setText('"' + type + '"'));
    }

    private static void assertDenied(Executable call) {
        assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, refusal(call));
    }

    @Test
    void subjectsFollowTheirTopics(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").withSchemas().start())) {
            var topic = AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
            node.allow(
                    Callers.rule("writer", AclOperation.ACL_OPERATION_WRITE, topic, "orders"),
                    Callers.rule("reader", AclOperation.ACL_OPERATION_READ, topic, "orders"));
            var admin = SchemaServiceGrpc.newBlockingStub(node.admin());
            var writer = SchemaServiceGrpc.newBlockingStub(node.as("writer"));
            var reader = SchemaServiceGrpc.newBlockingStub(node.as("reader"));
            int id = admin.registerSchema(schema("hidden-value", "int").build())
                    .getVersion()
                    .getId();
            admin.registerSchema(schema("secret", "long").build());
            var get = GetSchemaRequest.newBuilder().setId(id).build();
            assertDenied(() -> reader.getSchema(get));

            assertDenied(
                    () -> reader.registerSchema(schema("orders-value", "int").build()));
            assertDenied(() ->
                    writer.registerSchema(schema("orders-value", "int").setId(9).build()));
            var referring = schema("orders-value", "int");
            referring
                    .getSchemaBuilder()
                    .addReferencesBuilder()
                    .setName("n")
                    .setSubject("secret")
                    .setVersion(1);
            assertDenied(() -> writer.registerSchema(referring.build()));
            writer.registerSchema(schema("orders-value", "int").build());
            assertEquals(id, reader.getSchema(get).getId());

            var cluster = AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
            node.allow(Callers.rule("tuner", AclOperation.ACL_OPERATION_ALTER_CONFIGS, cluster, "cluster"));
            var tuner = SchemaServiceGrpc.newBlockingStub(node.as("tuner"));
            var settings = AlterSchemaSettingsRequest.newBuilder();
            tuner.alterSchemaSettings(settings.build());
            assertDenied(
                    () -> tuner.alterSchemaSettings(settings.setNextIdMin(9).build()));
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    refusal(() -> admin.alterSchemaSettings(
                            settings.setSubject("secret").build())));

            var list = ListSubjectsRequest.newBuilder().setPageSize(1);
            var page = reader.listSubjects(list.build());
            assertEquals(List.of("orders-value"), page.getSubjectsList());
            assertEquals(
                    ListSubjectsResponse.getDefaultInstance(),
                    reader.listSubjects(
                            list.setPageToken(page.getNextPageToken()).build()));
            var versions = reader.listSchemaVersions(ListSchemaVersionsRequest.getDefaultInstance());
            assertEquals(
                    List.of("orders-value"),
                    versions.getVersionsList().stream()
                            .map(SchemaVersion::getSubject)
                            .toList());
        }
    }
}
