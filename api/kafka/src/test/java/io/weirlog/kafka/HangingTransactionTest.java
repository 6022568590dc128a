package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.tools.TransactionsCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// An operator aborts transactions with Kafka's tools.
@Timeout(180)
class HangingTransactionTest {
    @RegisterExtension
    private static final Shared<TestNode> NODE = KafkaSetup.sharedNode();

    private static void begin(Producer<String, String> producer, String topic, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
    }

    private static AbortTransactionSpec openIn(Admin admin, String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        var state = admin.describeProducers(List.of(partition))
                .partitionResult(partition)
                .get()
                .activeProducers()
                .getFirst();
        assertTrue(state.currentTransactionStartOffset().isPresent());
        return new AbortTransactionSpec(partition, state.producerId(), (short) state.producerEpoch(), 0);
    }

    private static String firstCommitted(TestNode node, String topic, int partition) {
        try (var consumer = KafkaClients.consumer(node, Map.of("isolation.level", "read_committed"))) {
            consumer.assign(List.of(new TopicPartition(topic, partition)));
            return KafkaClients.poll(consumer, 1).getFirst().value();
        }
    }

    @Test
    void aTransactionThatItsCoordinatorKnowsIsAbortedWhole() throws Exception {
        var node = NODE.get();
        var topic = NODE.name("whole");
        node.create(topic, 2);
        try (var admin = Admins.of(node);
                var producer = KafkaClients.transactional(node, topic)) {
            begin(producer, topic, "aborted");
            producer.send(new ProducerRecord<>(topic, 1, null, "aborted")).get();
            admin.abortTransaction(openIn(admin, topic)).all().get();

            assertThrows(KafkaException.class, producer::commitTransaction);
            for (int partition = 0; partition < 2; partition++) {
                node.append(topic, partition, "after");
                assertEquals("after", firstCommitted(node, topic, partition));
            }
        }
    }

    @Test
    void aLateAbortAndACommitLeaveTheTransactionOpen() throws Exception {
        var node = NODE.get();
        var topic = NODE.name("refused");
        node.create(topic, 1);
        try (var admin = Admins.of(node);
                var wire = Wire.to(node);
                var producer = KafkaClients.transactional(node, topic)) {
            begin(producer, topic, "former");
            var former = openIn(admin, topic);
            producer.abortTransaction();
            begin(producer, topic, "current");
            Admins.refused(
                    InvalidProducerEpochException.class,
                    admin.abortTransaction(former).all());
            // The handler makes this call if the transaction ends just after the leader's check.
            var overtaken = AbortTransactionRequest.newBuilder()
                    .setTransactionalId(topic)
                    .setProducerEpoch(former.producerEpoch())
                    .build();
            var refusal = assertThrows(
                    StatusRuntimeException.class, () -> node.transactions().abortTransaction(overtaken));
            assertEquals(
                    ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                    Problems.fromThrowable(refusal).getReason());

            var current = openIn(admin, topic);
            var commit = TransactionSamples.abort(topic, current.producerId());
            commit.markers()
                    .getFirst()
                    .setProducerEpoch(current.producerEpoch())
                    .setTransactionResult(true);
            assertEquals(
                    Set.of(Errors.INVALID_REQUEST),
                    wire.ask(ApiKeys.WRITE_TXN_MARKERS, 1, commit).errorCounts().keySet());
            assertEquals(current, openIn(admin, topic));
            producer.commitTransaction();
            assertEquals("current", firstCommitted(node, topic, 0));
        }
    }

    @Test
    @Tag("slow")
    void abortingAWholeTransactionNeedsTheRightToSeeItsId(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.enforcing(folder).start()) {
            node.create("orders", 1);
            var access = node.client().admin().access();
            access.createUser("ann", "secret".toCharArray());
            var write = AccessRule.allow("ann", AccessOperation.WRITE, ResourceType.TRANSACTIONAL_ID, "billing");
            var see = AccessRule.allow("ann", AccessOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, "billing");
            var alter = AccessRule.allow("ann", AccessOperation.ALTER, ResourceType.CLUSTER, AccessRule.CLUSTER);
            var use = AccessRule.allow("ann", AccessOperation.ALL, ResourceType.TOPIC, "orders");
            access.alterRules(List.of(), List.of(use, write), true);
            var configs = new HashMap<>(Logged.scram("SCRAM-SHA-256", "ann", "secret"));
            configs.put("transactional.id", "billing");
            try (var admin = Admins.of(node, configs);
                    var producer = KafkaClients.producer(node, configs)) {
                producer.initTransactions();
                begin(producer, "orders", "open");
                var open = openIn(admin, "orders");
                Admins.refused(
                        ClusterAuthorizationException.class,
                        admin.abortTransaction(open).all());
                access.alterRules(List.of(write), List.of(alter), true);
                Admins.refused(
                        ConcurrentTransactionsException.class,
                        admin.abortTransaction(open).all());
                access.alterRules(List.of(), List.of(see), true);
                admin.abortTransaction(open).all().get();
                awaitAborted(admin);
            }
        }
    }

    private static void awaitAborted(Admin admin) throws Exception {
        await(() -> admin.describeTransactions(List.of("billing"))
                        .description("billing")
                        .get()
                        .state()
                == TransactionState.COMPLETE_ABORT);
    }

    @Test
    @Tag("slow")
    void theShellCommandEndsATransactionWhoseMarkerWasLost(@TempDir Path folder) throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 3).with(ControllerKeys.INTERNAL_TOPICS_CHECK_INTERVAL, "1h")) {
            cluster.start(1); // The coordinators stay on this node.
            var node = cluster.node(1);
            try (var admin = Admins.of(node);
                    var producer = KafkaClients.transactional(node, "billing")) {
                cluster.start(2, 3);
                var topic = new NewTopic("orders", Map.of(0, List.of(2, 3)))
                        .configs(Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
                admin.createTopics(List.of(topic)).all().get();
                begin(producer, "orders", "hanging");
                cluster.stop(3);
                producer.abortTransaction();
                awaitAborted(admin);
            }
            cluster.stop(2);
            cluster.start(3);
            KafkaClients.write(node, "orders", 1, 7, 8);

            var abort = "abort --topic orders --partition 0 --start-offset 0".split(" ");
            assertEquals("", ShellCommand.run(node, TransactionsCommand::main, abort));
            assertEquals("7", firstCommitted(node, "orders", 0));
        }
    }
}
