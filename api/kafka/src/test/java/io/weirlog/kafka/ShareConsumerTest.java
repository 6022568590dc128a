package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.Await;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TakeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.tools.ConfigCommand;
import org.apache.kafka.tools.consumer.ConsoleShareConsumer;
import org.apache.kafka.tools.consumer.group.ShareGroupCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `KafkaShareConsumer` and Kafka's tools for share groups, on one node. Each group has the name of its topic.
@Timeout(100)
class ShareConsumerTest {
    private static final String EARLIEST = "share.auto.offset.reset=earliest";

    @RegisterExtension
    private static final Shared<TestNode> NODE = KafkaSetup.sharedNode();

    private String name;

    @BeforeEach
    void createTopic(TestInfo test) {
        name = NODE.name(test.getTestMethod().orElseThrow().getName());
        NODE.get().create(name, 1);
    }

    private ShareConsumer<String, String> consumer(String mode) {
        return ShareClients.consumer(NODE.get(), name, name, Map.of("share.acknowledgement.mode", mode));
    }

    /// Polls, and acknowledges the records in their order. Returns their values with their delivery counts.
    private static List<String> work(ShareConsumer<String, String> consumer, AcknowledgeType... types) {
        var records = ShareClients.poll(consumer);
        for (int i = 0; i < types.length; i++) {
            consumer.acknowledge(records.get(i), types[i]);
        }
        assertEquals(
                List.of(Optional.empty()), List.copyOf(consumer.commitSync().values()));
        return records.stream()
                .map(record -> record.value() + record.deliveryCount().orElseThrow())
                .toList();
    }

    @Test
    void acceptsReleasesRejectsAndRenews() throws Exception {
        NODE.get().append(name, 0, "a", "b", "c");
        try (var admin = Admins.of(NODE.get());
                var consumer = consumer("explicit")) {
            ShareClients.configure(admin, name, EARLIEST, "share.delivery.count.limit=2")
                    .get();
            assertEquals(
                    List.of("a1", "b1", "c1"),
                    work(consumer, AcknowledgeType.ACCEPT, AcknowledgeType.RELEASE, AcknowledgeType.REJECT));
            assertEquals(List.of("b2"), work(consumer, AcknowledgeType.RENEW));
            assertEquals(1, ShareClients.lag(admin, name));
            assertEquals(List.of("b2"), work(consumer, AcknowledgeType.RELEASE));
            assertEquals(0, ShareClients.lag(admin, name));
            Admins.refused(
                    GroupNotEmptyException.class,
                    admin.deleteShareGroups(List.of(name)).all());
        }
    }

    @Test
    void aRecordOutlastsMoreFailuresThanKafkaAllows() throws Exception {
        NODE.get().append(name, 0, "a");
        ShareClients.configure(NODE.get(), name, EARLIEST);
        try (var consumer = consumer("explicit")) {
            for (int delivery = 1; delivery <= 6; delivery++) {
                assertEquals(List.of("a" + delivery), work(consumer, AcknowledgeType.RELEASE));
            }
            assertEquals(List.of("a7"), work(consumer, AcknowledgeType.ACCEPT));
        }
        var settings = new TestQueue(NODE.get().channel, name).describe().getSettings();
        assertEquals(60, settings.getMaxBackoff().getSeconds());
        assertEquals(0, settings.getMaxCrashes());
    }

    @Test
    void aGroupConfigPausesTheQueue() throws Exception {
        NODE.get().append(name, 0, "a");
        ShareClients.configure(NODE.get(), name, EARLIEST, "weirlog.paused=true");
        var queue = new TestQueue(NODE.get().channel, name);
        try (var consumer = consumer("implicit")) {
            Await.await(() -> {
                assertTrue(consumer.poll(Duration.ofMillis(20)).isEmpty());
                var summary = queue.describe().getSummary();
                return summary.getIdleWorkers() > 0 && summary.getFigures().hasOldestAge();
            });
            assertEquals(0, queue.figures().getLeased());
            assertEquals(300, queue.describe().getSettings().getMaxAttempts());
            ShareClients.configure(NODE.get(), name, "weirlog.paused=false");
            assertEquals(List.of("a1"), work(consumer));
        }
    }

    @Test
    void getsDeadLettersByARedriveAndNoKickIsLostOnIt() {
        NODE.get().create(name + ".dead", 1);
        NODE.get().append(name, 0, "a", "b");
        var queue = new TestQueue(NODE.get().channel, name)
                .create(TestQueue.settings().setDeadTopic(name + ".dead"));
        try (var consumer = consumer("explicit")) {
            assertEquals(List.of("a1", "b1"), work(consumer, AcknowledgeType.REJECT, AcknowledgeType.REJECT));
            await(() -> consumer.poll(Duration.ofMillis(20)).isEmpty()
                    && queue.figures().getDeadLetters() == 2);
            var kick = KickQueueRequest.newBuilder().setQueue(name).build();
            assertEquals(2, queue.stub().kickQueue(kick).getKicked());
            await(() -> consumer.poll(Duration.ofMillis(20)).isEmpty()
                    && NODE.get()
                            .client()
                            .admin()
                            .explain()
                            .queue(name)
                            .findings()
                            .toString()
                            .contains("--redrive"));

            var redrive = ControlQueueRequest.newBuilder()
                    .setQueue(name)
                    .setRedrive(ControlQueueRequest.Redrive.getDefaultInstance());
            assertEquals(2, queue.stub().controlQueue(redrive.build()).getJobs());
            assertEquals(List.of("a1", "b1"), work(consumer, AcknowledgeType.ACCEPT, AcknowledgeType.ACCEPT));
            assertEquals(0, queue.stub().controlQueue(redrive.build()).getJobs());
        }
    }

    @Test
    void sharesAQueueWithGrpcWorkers() {
        var queues = QueueServiceGrpc.newBlockingStub(NODE.get().channel);
        NODE.get().append(name, 0, "a", "b");
        queues.createQueue(CreateQueueRequest.newBuilder().setQueue(name).build());
        assertEquals(
                1, queues.take(TakeRequest.newBuilder().setQueue(name).build()).getJobsCount());
        try (var consumer = consumer("implicit")) {
            assertEquals(List.of("b1"), work(consumer));
        }
        try (var admin = Admins.of(NODE.get())) {
            Admins.refused(
                    GroupNotEmptyException.class,
                    admin.deleteShareGroups(List.of(name)).all());
        }
    }

    @Test
    void refusesInvalidConfigsAndTheNameOfAConsumerGroup() throws Exception {
        try (var admin = Admins.of(NODE.get());
                var member = new ShareWire(NODE.get(), name, name)) {
            for (var config : List.of(
                    "share.auto.offset.reset=by_duration:-PT1H",
                    "share.record.lock.duration.ms=soon",
                    "share.heartbeat.interval.ms=45000",
                    "errors.deadletterqueue.topic.name=__offsets",
                    "consumer.session.timeout.ms=500")) {
                var message = Admins.refused(
                        InvalidConfigurationException.class, ShareClients.configure(admin, name, config));
                assertTrue(message.startsWith(config.substring(0, config.indexOf('='))), message);
            }
            admin.alterConsumerGroupOffsets(name, Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            assertEquals(Errors.GROUP_ID_NOT_FOUND, member.join());
        }
    }

    @Test
    @Tag("slow")
    void beginsByDurationAndLeavesOutAbortedRecords() throws Exception {
        ShareClients.configure(
                NODE.get(), name, "share.auto.offset.reset=by_duration:P1D", "share.isolation.level=read_committed");
        try (var producer = KafkaClients.producer(NODE.get(), Map.of("transactional.id", name));
                var consumer = consumer("implicit")) {
            producer.initTransactions();
            for (var value : List.of("old", "aborted", "new")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(
                                name, 0, value.equals("old") ? 1 : System.currentTimeMillis(), "", value))
                        .get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
            assertEquals(List.of("new1"), work(consumer));
        }
    }

    @Test
    @Tag("slow")
    void getsPartitionsThatAreAddedLater() throws Exception {
        ShareClients.configure(NODE.get(), name, EARLIEST, "share.heartbeat.interval.ms=100");
        NODE.get().append(name, 0, "a");
        try (var admin = Admins.of(NODE.get());
                var consumer = consumer("implicit")) {
            assertEquals(List.of("a1"), work(consumer));
            admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            NODE.get().appendToLeader(name, 1, "b");
            assertEquals(List.of("b1"), work(consumer));
        }
    }

    @Test
    @Tag("slow")
    void aRejectedRecordGoesToTheDeadTopic() throws Exception {
        var dead = name + ".dead";
        NODE.get().create(dead, 1);
        ShareClients.configure(NODE.get(), name, EARLIEST, "errors.deadletterqueue.topic.name=" + dead);
        NODE.get().append(name, 0, "good", "bad");
        try (var consumer = consumer("explicit")) {
            work(consumer, AcknowledgeType.ACCEPT, AcknowledgeType.REJECT);
        }
        assertEquals("bad", KafkaClients.read(NODE.get(), dead, 1).getFirst().value());
    }

    /// Runs a command, in whose arguments and output `NAME` is the group or the topic.
    private String run(ShellCommand.Main command, String arguments) throws Exception {
        return ShellCommand.run(
                        NODE.get(), command, arguments.replace("NAME", name).split(" ", -1))
                .replace(name, "NAME")
                .replaceAll("\\s+", " ");
    }

    private void assertPrints(String pattern, ShellCommand.Main command, String arguments) throws Exception {
        var printed = run(command, arguments);
        assertTrue(Pattern.compile(pattern).matcher(printed).find(), printed);
    }

    @Test
    @Tag("slow")
    void theShellCommandsWork() throws Exception {
        ShellCommand.Main groups = ShareGroupCommand::main;
        var consume = "--group NAME --topic NAME --timeout-ms 30000 --max-messages 2";
        NODE.get().append(name, 0, "a", "b", "c");
        assertPrints("Completed", ConfigCommand::main, "--alter --group NAME --add-config " + EARLIEST);
        assertPrints("NAME are: " + EARLIEST, ConfigCommand::main, "--describe --entity-type groups");
        assertFalse(run(groups, "--list").contains("NAME"));

        assertPrints("a b ", ConsoleShareConsumer::main, consume);
        assertPrints("NAME Empty", groups, "--list --state");
        assertPrints("NAME NAME 0 2 1", groups, "--describe --group NAME");
        try (var consumer = consumer("implicit")) {
            // The console consumer had acquired it too, and its close counted as a delivery.
            assertEquals(List.of("c2"), work(consumer));
            assertPrints("/127.0.0.1 .* NAME:0", groups, "--describe --group NAME --members");
            assertPrints("Stable 1", groups, "--describe --group NAME --state");
        }

        assertPrints("NAME NAME 0 1", groups, "--reset-offsets --group NAME --topic NAME --to-offset 1 --execute");
        assertPrints("b c ", ConsoleShareConsumer::main, consume);
        assertPrints("NAME Successful", groups, "--delete-offsets --group NAME --topic NAME");
        assertPrints("a b ", ConsoleShareConsumer::main, consume);
        assertPrints("was successful", groups, "--delete --group NAME");
        assertFalse(run(groups, "--list").contains("NAME"));

        assertPrints(EARLIEST, ConfigCommand::main, "--describe --group NAME");
        assertPrints("Completed", ConfigCommand::main, "--alter --group NAME --delete-config share.auto.offset.reset");
        var left =
                QueueServiceGrpc.newBlockingStub(NODE.get().channel).listQueues(ListQueuesRequest.getDefaultInstance());
        assertTrue(left.getQueuesList().stream()
                .noneMatch(queue -> queue.getQueue().equals(name)));
    }
}
