package io.weirlog.deploy.compatibility;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member with `group.protocol=consumer` that joined under 0.3.0 stays through the upgrade. Kafka's rules apply to it
/// once the feature level is raised.
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
class ReleasedGroupsTest {
    private static final String NAME = "orders";
    private static final Duration TURN = Duration.ofMillis(50);

    private final int kafkaPort = FreePorts.next();
    private final int clientPort = FreePorts.next();
    private final int raftPort = FreePorts.next();

    @TempDir
    private Path folder;

    private Run server(List<String> version) {
        var builder = Run.serverBuilder(List.of(
                "client.host=127.0.0.1",
                "http.port=off",
                "internal.port=0",
                "client.port=" + clientPort,
                "kafka.port=" + kafkaPort,
                "raft.port=" + raftPort,
                "data.dir=" + folder));
        builder.command().addAll(0, version);
        return Run.of(builder);
    }

    private WeirlogClient client(Run server) throws InterruptedException {
        server.awaitReady();
        return WeirlogClient.connect("127.0.0.1:" + clientPort);
    }

    private KafkaConsumer<String, String> consumer(String protocol) {
        var configs = Map.<String, Object>of(
                "bootstrap.servers",
                "127.0.0.1:" + kafkaPort,
                "group.id",
                NAME,
                "group.protocol",
                protocol,
                "enable.auto.commit",
                false);
        var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(NAME));
        return consumer;
    }

    private static int assigned(KafkaConsumer<String, String> consumer) {
        consumer.poll(TURN);
        return consumer.assignment().size();
    }

    private static String host(Admin admin) throws Exception {
        var groups = admin.describeConsumerGroups(List.of(NAME)).all().get();
        return groups.values().iterator().next().members().iterator().next().host();
    }

    private static void configure(Admin admin) throws Exception {
        var change =
                new AlterConfigOp(new ConfigEntry("consumer.heartbeat.interval.ms", "200"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, NAME), List.of(change)))
                .all()
                .get();
    }

    @Test
    void runningGroupTakesClassicMembersOnceTheLevelIsRaised() throws Exception {
        try (var member = consumer("consumer")) {
            try (var server = server(Released.V0_3_0.prefix());
                    var client = client(server)) {
                client.admin().createTopic(new NewTopic(NAME, 2, 1, Map.of()));
                await(() -> assigned(member) == 2);
            }
            try (var server = server(List.of());
                    var client = client(server);
                    var admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort));
                    member) {
                try (var second = consumer("consumer")) {
                    await(() -> List.of(assigned(member), assigned(second)).equals(List.of(1, 1)));
                }
                assertEquals("", host(admin));
                assertInstanceOf(
                        InvalidConfigurationException.class,
                        assertThrows(ExecutionException.class, () -> configure(admin))
                                .getCause());
                try (var classic = consumer("classic")) {
                    assertThrows(InconsistentGroupProtocolException.class, () -> classic.poll(Duration.ofSeconds(60)));
                }
                client.admin().upgradeCluster(OptionalInt.empty(), false);
                configure(admin);
                await(() -> assigned(member) == 2 && !host(admin).isEmpty());
                try (var classic = consumer("classic")) {
                    await(() -> List.of(assigned(member), assigned(classic)).equals(List.of(1, 1)));
                }
            }
        }
    }
}
