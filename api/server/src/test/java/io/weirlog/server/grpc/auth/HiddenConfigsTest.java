package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.SomeRequests.configRequest;
import static io.weirlog.server.fixture.SomeRequests.partitionsRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALL;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_DESCRIBE_CONFIGS;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.security.CapturedTrail;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.ListTopicConfigsRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Every answer that can contain configs, with and without DESCRIBE_CONFIGS.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class HiddenConfigsTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private Callers node;

    @BeforeAll
    void start() throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
    }

    /// Returns for each call whether its answer has configs.
    private Map<String, Boolean> shown(String name) throws Exception {
        var authorization = "Bearer " + node.token(name);
        var admin = AdminServiceGrpc.newBlockingStub(node.showing(authorization));
        var created = admin.createTopic(topicRequest(name, 1));
        var described = admin.describeTopic(
                DescribeTopicRequest.newBuilder().setName(name).build());
        var altered = admin.alterTopic(configRequest(name, "retention.ms", "7000000"));
        var grown = admin.createPartitions(partitionsRequest(name, 3));
        var http = node.http("/v1/topics/" + name, authorization, "");
        assertEquals(200, http.statusCode());
        assertEquals(3, grown.getTopic().getPartitionCount());
        var defaults = admin.listTopicConfigs(ListTopicConfigsRequest.getDefaultInstance())
                .getConfigsList();
        assertFalse(defaults.isEmpty());
        return Map.of(
                "CreateTopic", created.getTopic().getConfigsCount() > 0,
                "DescribeTopic", described.getTopic().getConfigsCount() > 0,
                "AlterTopic", altered.getTopic().getConfigsCount() > 0,
                "CreatePartitions", grown.getTopic().getConfigsCount() > 0,
                "HTTP", http.body().contains("7000000"),
                "ListTopicConfigs",
                        defaults.stream()
                                .anyMatch(config -> !config.getDefaultValue().isEmpty()));
    }

    @Test
    void aDenialHidesThem() throws Exception {
        node.allow(
                Callers.rule("denied", ACL_OPERATION_ALL, ACL_RESOURCE_TYPE_TOPIC, "denied"),
                Callers.rule("denied", ACL_OPERATION_DESCRIBE_CONFIGS, ACL_RESOURCE_TYPE_TOPIC, "denied").toBuilder()
                        .setDeny(true)
                        .build());
        var shown = shown("denied");
        assertFalse(shown.containsValue(true), shown::toString);
    }

    @Test
    void theRightShowsThem() throws Exception {
        node.allow(
                Callers.rule("allowed", ACL_OPERATION_ALL, ACL_RESOURCE_TYPE_TOPIC, "allowed"),
                Callers.rule("allowed", ACL_OPERATION_DESCRIBE_CONFIGS, ACL_RESOURCE_TYPE_CLUSTER, "cluster"));
        var shown = shown("allowed");
        assertFalse(shown.containsValue(false), shown::toString);
    }

    /// Creates a topic, and a user of the same name who may read it. Returns that user's authorization.
    private static String reader(Callers node, String name) {
        AdminServiceGrpc.newBlockingStub(node.admin()).createTopic(topicRequest(name, 1));
        node.allow(Callers.rule(name, ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, name));
        return "Bearer " + node.token(name);
    }

    private static boolean seesConfigs(Callers node, String authorization, String topic) throws Exception {
        boolean shown = AdminServiceGrpc.newBlockingStub(node.showing(authorization))
                        .describeTopic(
                                DescribeTopicRequest.newBuilder().setName(topic).build())
                        .getTopic()
                        .getConfigsCount()
                > 0;
        assertEquals(
                shown,
                node.http("/v1/topics/" + topic, authorization, "").body().contains("retention.ms"));
        return shown;
    }

    @Test
    void aReaderNeedsTheRight() throws Exception {
        var reader = reader(node, "read");
        assertFalse(seesConfigs(node, reader, "read"));
        node.allow(Callers.rule("read", ACL_OPERATION_DESCRIBE_CONFIGS, ACL_RESOURCE_TYPE_TOPIC, "read"));
        assertTrue(seesConfigs(node, reader, "read"));
    }

    @Test
    void observeRecordsOnceWhatWouldBeHidden(@TempDir Path other) throws Exception {
        var setup = Callers.setup(other, "observe");
        try (var trail = CapturedTrail.open();
                var observing = new Callers(setup.start())) {
            var reader = reader(observing, "read");
            assertTrue(seesConfigs(observing, reader, "read"));
            AdminServiceGrpc.newBlockingStub(observing.showing(reader))
                    .listTopicConfigs(ListTopicConfigsRequest.getDefaultInstance());
            observing.allow(Callers.rule("full", ACL_OPERATION_DESCRIBE_CONFIGS, ACL_RESOURCE_TYPE_TOPIC, "full"));
            assertTrue(seesConfigs(observing, reader(observing, "full"), "full"));
            assertEquals(
                    List.of("read: DESCRIBE_CONFIGS topic read", "read: DESCRIBE_CONFIGS the cluster"),
                    trail.parsed("\"event\":\"hidden\"").stream()
                            .map(line -> line.get("user").getAsString() + ": "
                                    + line.get("what").getAsString())
                            .toList());
        }
    }
}
