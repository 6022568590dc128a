package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Groups of Kafka's consumers: a classic one, and one with a config and a member of each protocol. The members are
/// static, so they stay in their groups when they stop. Each has committed the first record of its topic.
final class KeptKafkaGroups {
    private static final String USER = "kim";
    private static final String PASSWORD = "the-password-of-kim";
    private static final int PORT = 9092;

    static final List<String> SETTINGS =
            List.of("kafka.port=" + PORT, "auth.super.users=" + USER, "group.initial.rebalance.delay.ms=0");

    private static final ConfigResource MIXED = new ConfigResource(ConfigResource.Type.GROUP, "tellers");

    /// The session outlasts the test.
    private static final ConfigEntry SESSION = new ConfigEntry("consumer.session.timeout.ms", "600000");

    /// @param topic is also the member's instance id
    private record Member(String group, String protocol, String topic) {}

    private static final List<Member> MEMBERS = List.of(
            new Member(MIXED.name(), "consumer", "deposits"),
            new Member(MIXED.name(), "classic", "transfers"),
            new Member("auditors", "classic", "balances"));

    private final Map<String, Object> connection;

    KeptKafkaGroups(String host) {
        var login = "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=\"%s\";"
                .formatted(USER, PASSWORD);
        connection = Map.ofEntries(
                Map.entry("bootstrap.servers", host + ":" + PORT),
                Map.entry("security.protocol", "SASL_PLAINTEXT"),
                Map.entry("sasl.mechanism", "SCRAM-SHA-512"),
                Map.entry("sasl.jaas.config", login));
    }

    void write(WeirlogClient client, int replicas) throws ExecutionException, InterruptedException {
        client.admin().access().createUser(USER, PASSWORD.toCharArray());
        try (var producer = client.producer()) {
            for (var member : MEMBERS) {
                KeptData.create(client, member.topic(), 1, replicas, Map.of());
                producer.send(ProducerRecord.of(member.topic(), "first")).join();
                producer.send(ProducerRecord.of(member.topic(), "second")).join();
            }
        }
        try (var admin = Admin.create(connection)) {
            var change = new AlterConfigOp(SESSION, AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(MIXED, List.of(change))).all().get();
        }
        MEMBERS.forEach(member -> assertEquals("first", readNext(member), member::toString));
        checkMixedGroup();
    }

    /// Each member returns to its place, and continues after its commit.
    void goOn() throws ExecutionException, InterruptedException {
        checkMixedGroup();
        MEMBERS.forEach(member -> assertEquals("second", readNext(member), member::toString));
    }

    private void checkMixedGroup() throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(connection)) {
            var configs = admin.describeConfigs(List.of(MIXED)).all().get().get(MIXED);
            assertEquals(
                    SESSION.value(),
                    Objects.requireNonNull(configs).get(SESSION.name()).value());
            var groups =
                    admin.describeConsumerGroups(List.of(MIXED.name())).all().get();
            var group = Objects.requireNonNull(groups.get(MIXED.name()));
            assertEquals(GroupType.CONSUMER, group.type());
            assertEquals(2, group.members().size(), group::toString);
            for (var member : group.members()) {
                var topic = member.groupInstanceId().orElseThrow();
                assertEquals(
                        "[" + topic + "-0]",
                        member.assignment().topicPartitions().toString(),
                        group::toString);
                assertEquals(Optional.of(topic.equals("deposits")), member.upgraded(), group::toString);
                assertFalse(member.host().isEmpty(), group::toString);
            }
        }
    }

    private String readNext(Member member) {
        var configs = new HashMap<>(connection);
        configs.put("group.id", member.group());
        configs.put("group.protocol", member.protocol());
        configs.put("group.instance.id", member.topic());
        configs.put("auto.offset.reset", "earliest");
        configs.put("enable.auto.commit", false);
        configs.put("max.poll.records", 1);
        configs.put("fetch.max.wait.ms", 20);
        if (member.protocol().equals("classic")) {
            configs.put("session.timeout.ms", SESSION.value());
        }
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(member.topic()));
            var records = new ArrayList<ConsumerRecord<String, String>>();
            await(member + " gets a record", () -> {
                consumer.poll(KeptData.POLL).forEach(records::add);
                return !records.isEmpty();
            });
            consumer.commitSync();
            return records.getFirst().value();
        }
    }
}
