package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.kafka.Admins.known;
import static io.weirlog.kafka.Admins.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own client moves partitions between brokers, and asks each for what it keeps.
class ReplicaAdministrationTest {
    @AutoClose
    private static TestCluster cluster;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        cluster = KafkaSetup.cluster(folder, 3).startAll();
        admin = Admins.of(cluster.node(2));
    }

    private static TopicPartition create(String topic, Integer... brokers) throws Exception {
        Admins.create(admin, new NewTopic(topic, Map.of(0, List.of(brokers))));
        return new TopicPartition(topic, 0);
    }

    private static TopicPartitionInfo describe(TopicPartition partition) throws Exception {
        return known(admin.describeTopics(List.of(partition.topic()))
                        .allTopicNames()
                        .get()
                        .get(partition.topic()))
                .partitions()
                .get(partition.partition());
    }

    private static boolean isAt(TopicPartition partition, Integer... brokers) throws Exception {
        var found = describe(partition);
        return found.leader().id() == brokers[0]
                && found.replicas().stream().map(Node::id).toList().equals(List.of(brokers));
    }

    private static Map<TopicPartition, Optional<NewPartitionReassignment>> to(
            TopicPartition partition, Integer... brokers) {
        return Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(brokers))));
    }

    @Test
    void movesPartitions() throws Exception {
        var partition = create("moving", 1, 2);
        try (var producer = KafkaClients.producer(cluster.node(1), Map.of())) {
            producer.send(new ProducerRecord<>("moving", "value")).get();
        }
        admin.alterPartitionReassignments(to(partition, 3, 2)).all().get();
        await(() -> isAt(partition, 3, 2));
        assertEquals(
                Map.of(), admin.listPartitionReassignments().reassignments().get());
        assertEquals(
                "value",
                KafkaClients.read(cluster.node(1), "moving", 1).getFirst().value());
    }

    @Test
    void tellsWhatIsWrongWithAMove() throws Exception {
        var partition = create("staying", 1, 2);
        refused(
                InvalidReplicaAssignmentException.class,
                admin.alterPartitionReassignments(to(partition, 9)).all());
        refused(
                InvalidReplicaAssignmentException.class,
                admin.alterPartitionReassignments(to(partition, -1)).all());
        refused(
                InvalidReplicaAssignmentException.class,
                admin.alterPartitionReassignments(to(partition, 1, 1)).all());
        refused(
                UnknownTopicOrPartitionException.class,
                admin.alterPartitionReassignments(to(new TopicPartition("staying", 7), 1))
                        .all());
        refused(
                NoReassignmentInProgressException.class,
                admin.alterPartitionReassignments(Map.of(partition, Optional.empty()))
                        .all());
        var sameSize = new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false);
        refused(
                InvalidReplicationFactorException.class,
                admin.alterPartitionReassignments(to(partition, 1), sameSize).all());
        assertTrue(isAt(partition, 1, 2));
    }

    @Test
    void electsThePreferredLeader() throws Exception {
        var partition = create("led", 1, 2);
        refused(
                ElectionNotNeededException.class,
                admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all());
        // The order changes, and the leader stays.
        admin.alterPartitionReassignments(to(partition, 2, 1)).all().get();
        admin.electLeaders(ElectionType.PREFERRED, null).all().get();
        await(() -> isAt(partition, 2, 1));
        var unknown = new TopicPartition("nothing", 0);
        refused(
                UnknownTopicOrPartitionException.class,
                admin.electLeaders(ElectionType.PREFERRED, Set.of(unknown)).all());
    }

    @Test
    void tellsWhatEachBrokerKeeps() throws Exception {
        var partition = create("kept", 3, 1);
        try (var producer = KafkaClients.producer(cluster.node(1), Map.of())) {
            producer.send(new ProducerRecord<>("kept", "value")).get();
        }
        var found = admin.describeLogDirs(List.of(1, 2, 3)).allDescriptions().get();
        for (var id : List.of(1, 2, 3)) {
            var directories = known(found.get(id));
            assertEquals(1, directories.size());
            var directory = directories.values().iterator().next();
            assertTrue(directory.totalBytes().orElseThrow()
                    >= directory.usableBytes().orElseThrow());
            var replica = directory.replicaInfos().get(partition);
            assertEquals(id != 2, replica != null);
            assertTrue(replica == null || (replica.size() > 0 && !replica.isFuture()));
        }
    }

    @Test
    void deletesRecords() throws Exception {
        var partition = create("shortened", 3);
        cluster.node(1).create("only-compacted", 1, Map.of("cleanup.policy", "compact"));
        var compacted = new TopicPartition("only-compacted", 0);
        try (var producer = KafkaClients.producer(cluster.node(1), Map.of())) {
            for (var i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("shortened", "value " + i)).get();
            }
        }
        var deleted = admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3)));
        assertEquals(3, known(deleted.lowWatermarks().get(partition)).get().lowWatermark());
        assertEquals(
                "value 3",
                KafkaClients.read(cluster.node(1), "shortened", 1).getFirst().value());
        for (var outOfRange : List.of(6, -2)) {
            refused(
                    OffsetOutOfRangeException.class,
                    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(outOfRange)))
                            .all());
        }
        refused(
                PolicyViolationException.class,
                admin.deleteRecords(Map.of(compacted, RecordsToDelete.beforeOffset(-1)))
                        .all());
        var rest = admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1)));
        assertEquals(5, known(rest.lowWatermarks().get(partition)).get().lowWatermark());
    }
}
