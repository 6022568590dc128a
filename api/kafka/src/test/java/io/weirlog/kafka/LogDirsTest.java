package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.PartitionRef;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own clients cordon and empty one of a broker's two disks.
@Tag("slow")
@Timeout(100)
class LogDirsTest {
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final String CORDONED = "cordoned.log.dirs";

    @AutoClose
    private TestNode node;

    @AutoClose
    private Admin admin;

    private Path first;
    private Path second;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        first = folder.resolve("first");
        second = folder.resolve("second");
        node = KafkaSetup.in(folder.resolve("node"))
                .with(NodeKeys.DATA_DIRS, first + "," + second)
                .start();
        admin = Admins.of(node);
        node.create("t", 1);
    }

    private KafkaFuture<Void> set(OpType operation, String name, Object value) {
        return admin.incrementalAlterConfigs(Map.of(
                        BROKER, List.of(new AlterConfigOp(new ConfigEntry(name, value.toString()), operation))))
                .all();
    }

    private LogDirDescription describe(Path disk) throws Exception {
        return Admins.known(Admins.known(admin.describeLogDirs(List.of(1))
                        .allDescriptions()
                        .get()
                        .get(1))
                .get(disk + "/partitions"));
    }

    private KafkaFuture<Void> move(Object disk) {
        return admin.alterReplicaLogDirs(Map.of(new TopicPartitionReplica("t", 0, 1), disk.toString()))
                .all();
    }

    @Test
    void cordonsAreABrokerConfig() throws Exception {
        set(OpType.SET, CORDONED, second).get();
        assertEquals(
                List.of(false, true),
                List.of(describe(first).isCordoned(), describe(second).isCordoned()));
        Admins.refused(InvalidReplicaAssignmentException.class, move(second));
        Admins.refused(LogDirNotFoundException.class, move("/nowhere"));
        Admins.refused(InvalidRequestException.class, set(OpType.APPEND, CORDONED, "/nowhere"));
        Admins.refused(InvalidRequestException.class, set(OpType.APPEND, CORDONED, "*"));

        set(OpType.APPEND, CORDONED, first).get();
        var topic = List.of(new NewTopic("u", 1, (short) 1));
        Admins.refused(
                InvalidReplicationFactorException.class,
                admin.createTopics(topic).all());
        set(OpType.SUBTRACT, CORDONED, second).get();
        assertEquals(
                first.toString(),
                Admins.known(admin.describeConfigs(List.of(BROKER)).all().get().get(BROKER))
                        .get(CORDONED)
                        .value());
        set(OpType.SET, CORDONED, "*").get();
        assertTrue(describe(second).isCordoned());
        set(OpType.DELETE, CORDONED, "").get();
        admin.createTopics(topic).all().get();
    }

    @Test
    void aMovingReplicaIsAFutureOne() throws Exception {
        var partition = new TopicPartition("t", 0);
        node.append("t", 0, "x".repeat(500_000));
        set(OpType.SET, "reassignment.bytes.per.second", 1024).get();

        move(second).get();

        assertTrue(Admins.known(describe(second).replicaInfos().get(partition)).isFuture());
        set(OpType.DELETE, "reassignment.bytes.per.second", "").get();
        await(() -> describe(second).replicaInfos().values().stream().anyMatch(replica -> !replica.isFuture()));
        assertEquals(Map.of(), describe(first).replicaInfos());
    }

    @Test
    void waitingReadersGoOnAfterTheirLogHasMoved() throws Exception {
        var options = ConsumerOptions.builder().topic("t").build();
        try (var own = node.client().consumer(options);
                var kafka = KafkaClients.consumer(node, Map.of())) {
            kafka.assign(List.of(new TopicPartition("t", 0)));
            for (var disk : List.of(first, second, first)) {
                var path = disk.toString();
                await(() -> node.client().disks().move(new BrokerId(1), new PartitionRef("t", 0), path));
                node.append("t", 0, path);

                assertEquals(path, KafkaClients.poll(kafka, 1).getFirst().value());
                assertEquals(
                        path,
                        own.poll(Duration.ofSeconds(30)).getFirst().valueText().orElseThrow());
            }
        }
    }

    @Test
    void transactionsGoOnWhileTheirLogsAndTheirCoordinatorsMove() throws Exception {
        set(OpType.SET, CORDONED, second).get();
        var sent = new ArrayList<String>();
        try (var producer = KafkaClients.producer(node, Map.of("transactional.id", "mover"))) {
            producer.initTransactions();
            set(OpType.DELETE, CORDONED, "").get();
            node.client().disks().evacuate(new BrokerId(1), first.toString());
            do {
                sent.add("value " + sent.size());
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("t", sent.getLast())).get();
                producer.commitTransaction();
            } while (node.client().disks().list().getFirst().replicas() > 0);
        }
        await(() -> describe(second).replicaInfos().containsKey(new TopicPartition("t", 0)));
        assertEquals(sent, node.values("t", 0));
    }
}
