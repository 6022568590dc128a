package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/// Kafka's clients on a [FullCluster]: a classic group, and a group with a config and a member of each protocol. Each
/// member writes and reads a topic of its own.
final class KafkaGroupsLoad implements AutoCloseable {
    private static final int PARTITIONS = 3;
    private static final ConfigResource MIXED = new ConfigResource(ConfigResource.Type.GROUP, "branch");
    private static final ConfigEntry CONFIG = new ConfigEntry("consumer.heartbeat.interval.ms", "2000");

    private record Member(String group, String protocol, String topic, EchoLoad load) {
        Member(String group, String protocol, String topic, Duration pause) {
            this(group, protocol, topic, new EchoLoad(topic, PARTITIONS, pause));
        }
    }

    private final FullCluster cluster;
    private final List<Member> members;

    KafkaGroupsLoad(FullCluster cluster, Duration pause) {
        this.cluster = cluster;
        this.members = List.of(
                new Member("bank", "classic", "payments", pause),
                new Member(MIXED.name(), "consumer", "deposits", pause),
                new Member(MIXED.name(), "classic", "loans", pause));
    }

    void create() {
        cluster.command("acl add --role " + FullCluster.ROLE + " --operation alter-configs:group:" + MIXED.name());
        members.forEach(member -> cluster.createTopic(member.topic(), PARTITIONS, Map.of()));
    }

    void start() throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(cluster.kafkaProgram())) {
            var change = new AlterConfigOp(CONFIG, AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(MIXED, List.of(change))).all().get();
        }
        for (var member : members) {
            var configs = new HashMap<>(cluster.kafkaProgram());
            configs.put("group.protocol", member.protocol());
            member.load().startKafka(configs, member.group());
            member.load().awaitProgress();
        }
    }

    void awaitProgress() {
        members.forEach(member -> member.load().awaitProgress());
    }

    /// Checks that each member has read all its records, and that the groups have their offsets and the config.
    void finish() throws ExecutionException, InterruptedException {
        for (var member : members) {
            int written = member.load().acknowledged();
            await(member.topic() + " is committed", () -> committed(member) >= written);
        }
        members.forEach(member -> member.load().finish());
        try (var admin = Admin.create(cluster.kafkaProgram())) {
            var configs = admin.describeConfigs(List.of(MIXED)).all().get().get(MIXED);
            assertEquals(
                    CONFIG.value(),
                    Objects.requireNonNull(configs).get(CONFIG.name()).value());
        }
    }

    private long committed(Member member) {
        return cluster.operator().groups().committed(member.group()).entrySet().stream()
                .filter(entry -> entry.getKey().topic().equals(member.topic()))
                .mapToLong(entry -> entry.getValue().nextOffset())
                .sum();
    }

    @Override
    public void close() {
        members.forEach(member -> member.load().close());
    }
}
