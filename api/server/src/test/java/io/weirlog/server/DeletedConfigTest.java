package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.ConfigEntry;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Topic;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// New topics get the defaults of the node, and a config that is deleted gets them again.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DeletedConfigTest {
    private static final String OF_THE_NODE = "max.message.bytes";
    private static final String BUILT_IN = "retention.ms";
    private static final String MIN_IN_SYNC = "min.insync.replicas";

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = NodeSetup.in(folder)
                .withVariable("WEIRLOG_TOPIC_DEFAULTS_MAX_MESSAGE_BYTES", "500000")
                .withVariable("WEIRLOG_TOPIC_DEFAULTS_MIN_INSYNC_REPLICAS", "2")
                .start();
    }

    @Test
    void goesBackToTheDefaultForNewTopics() {
        node.createTopic("defaults", 1, Map.of(OF_THE_NODE, "600000", BUILT_IN, "5000", MIN_IN_SYNC, "1"));
        var configs = alter(
                "defaults",
                AlterTopicRequest.newBuilder().addDeleteConfigs(OF_THE_NODE).addDeleteConfigs(BUILT_IN));
        assertEquals("500000", configs.get(OF_THE_NODE));
        assertEquals("604800000", configs.get(BUILT_IN));
    }

    /// The default asks for two replicas, and the topic has one. It applies in full once the topic has more.
    @Test
    void aDefaultAboveTheReplicasRefusesNoWrite() {
        node.createTopic("one-replica", 1, Map.of(MIN_IN_SYNC, "1"));
        var configs = alter("one-replica", AlterTopicRequest.newBuilder().addDeleteConfigs(MIN_IN_SYNC));
        assertEquals("2", configs.get(MIN_IN_SYNC));
        node.write("one-replica", 0, 0, 1);
        assertEquals(List.of("0"), node.values("one-replica", 0));
    }

    @Test
    void onlyADefaultMayBeAboveTheReplicasOfANewTopic() {
        var created = node.admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName("orders")
                        .setReplicationFactor(1)
                        .build());
        assertEquals("2", values(created.getTopic()).get(MIN_IN_SYNC));
        node.write("orders", 0, 0, 1);
        assertEquals(List.of("0"), node.values("orders", 0));
        var tooMany = CreateTopicRequest.newBuilder()
                .setName("payments")
                .setReplicationFactor(1)
                .putConfigs(MIN_IN_SYNC, "2")
                .build();
        var refused =
                assertThrows(StatusRuntimeException.class, () -> node.admin().createTopic(tooMany));
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_CONFIG,
                Problems.fromThrowable(refused).getReason());
    }

    @Test
    void isNotSetAtTheSameTime() {
        node.createTopic("both", 1, Map.of(MIN_IN_SYNC, "1"));
        var both = AlterTopicRequest.newBuilder()
                .putSetConfigs(OF_THE_NODE, "600000")
                .addDeleteConfigs(OF_THE_NODE);
        var refused = assertThrows(StatusRuntimeException.class, () -> alter("both", both));
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_CONFIG,
                Problems.fromThrowable(refused).getReason());
    }

    private Map<String, String> alter(String topic, AlterTopicRequest.Builder request) {
        var altered = node.admin().alterTopic(request.setName(topic).build());
        return values(altered.getTopic());
    }

    private static Map<String, String> values(Topic topic) {
        return topic.getConfigsList().stream().collect(Collectors.toMap(ConfigEntry::getKey, ConfigEntry::getValue));
    }
}
