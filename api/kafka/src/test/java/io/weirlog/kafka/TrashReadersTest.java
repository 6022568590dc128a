package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TrashRestore;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.QueueTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Groups and queues meet restores from the trash. Each topic has ten records, whose values are their offsets.
@Tag("slow")
class TrashReadersTest {
    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
    }

    private static void fill(String topic) {
        node.create(topic, 1);
        node.append(topic, 0, IntStream.range(0, 10).mapToObj(Integer::toString).toArray(String[]::new));
    }

    private static void commit(String group, String topic, long offset) {
        var position = GroupPosition.of(offset).withNote("note");
        assertEquals(Map.of(), node.client().groups().commit(group, Map.of(new PartitionRef(topic, 0), position)));
    }

    private static void restore(TrashRestore restore) {
        assertEquals(
                List.of(),
                node.client()
                        .trash()
                        .restore(restore, Duration.ofMinutes(1), _ -> {})
                        .problems());
    }

    private static void deleteBefore(String topic, long offset) {
        node.client().admin().deleteRecords(Map.of(new PartitionRef(topic, 0), offset));
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aRunningMemberThatResetsToLatestContinuesAtItsOffset(String protocol) {
        fill(protocol);
        commit(protocol, protocol, 4);
        node.client().admin().deleteTopic(protocol);
        await(() -> node.client().groups().committed(protocol).isEmpty());
        try (var consumer = KafkaClients.consumer(
                node,
                Map.of(
                        "group.id",
                        protocol,
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "latest",
                        "allow.auto.create.topics",
                        false,
                        "metadata.max.age.ms",
                        100))) {
            consumer.subscribe(List.of(protocol));
            await(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                    && node.client().groups().describe(protocol).members().size() == 1);

            var restored = CompletableFuture.runAsync(() -> restore(TrashRestore.of(protocol)));
            assertEquals("4", KafkaClients.poll(consumer, 6).getFirst().value());
            restored.join();
        }
    }

    @Test
    void aRestoredTopicThatImportsForAnotherReasonIsShown() {
        fill("copied");
        node.client().admin().alterTopic("copied", Map.of("importing", "true"), Set.of());
        node.client().admin().deleteTopic("copied");
        restore(TrashRestore.of("copied"));
        try (var consumer =
                KafkaClients.consumer(node, Map.of("group.id", "copied", "auto.offset.reset", "earliest"))) {
            assertTrue(consumer.listTopics().containsKey("copied"));
            consumer.subscribe(List.of("copied"));
            assertEquals("0", KafkaClients.poll(consumer, 10).getFirst().value());
        }
    }

    @Test
    void readersFollowADeletedTopicToAnotherName() {
        fill("mail");
        commit("mailers", "mail", 7);
        var queue = new TestQueue(node.channel, "mail").create(TestQueue.settings());
        var jobs = queue.take(5);
        queue.settle(JobOutcome.JOB_OUTCOME_DONE, jobs.subList(0, 3));
        node.client().queues().put(List.of(ProducerRecord.of("mail", "later")), Duration.ofHours(1));
        node.client().admin().deleteTopic("mail");
        node.create("mail", 1);

        restore(TrashRestore.of("mail").as("post"));
        assertEquals(
                Map.of(new PartitionRef("post", 0), GroupPosition.of(7).withNote("note")),
                node.client().groups().committed("mailers"));
        assertEquals("3", TestQueue.value(queue.takeOne()));
        await(() -> queue.figures().getDelayed() == 1);
    }

    @Test
    void readersGetTheirPositionsFromBeforeADeletionOfRecords() {
        fill("orders");
        deleteBefore("orders", 1);
        node.client().trash().empty("orders");
        commit("shippers", "orders", 4);
        var queue = new TestQueue(node.channel, "orders").create(TestQueue.settings());
        queue.settle(JobOutcome.JOB_OUTCOME_DONE, queue.take(2));
        deleteBefore("orders", 8);
        await(() -> queue.figures().getGone() == 5);
        queue.settle(JobOutcome.JOB_OUTCOME_DONE, queue.take(2));
        commit("shippers", "orders", 10);

        restore(TrashRestore.of("orders").as("copy"));
        assertEquals(
                Map.of(
                        new PartitionRef("orders", 0),
                        GroupPosition.of(10).withNote("note"),
                        new PartitionRef("copy", 0),
                        GroupPosition.of(4).withNote("note")),
                node.client().groups().committed("shippers"));
        assertEquals(
                List.of("copy", "orders"),
                queue.describe().getSummary().getTopicsList().stream()
                        .map(QueueTopic::getTopic)
                        .sorted()
                        .toList());
        assertEquals("3", TestQueue.value(queue.takeOne()));
    }

    @Test
    void aRestoredDeadTopicOffersOnlyItsUnfinishedLetters() {
        fill("bills");
        node.create("bills.dead", 1);
        var queue =
                new TestQueue(node.channel, "bills").create(TestQueue.settings().setDeadTopic("bills.dead"));
        var jobs = queue.take(10);
        queue.settle(JobOutcome.JOB_OUTCOME_DONE, jobs.subList(2, 10));
        queue.settle(JobOutcome.JOB_OUTCOME_BURY, jobs.subList(0, 2));
        await(() -> queue.figures().getDead() == 2);
        var kick = KickQueueRequest.newBuilder().setQueue("bills").setMaxJobs(1).build();
        assertEquals(1, queue.stub().kickQueue(kick).getKicked());
        queue.done(queue.takeOne());
        node.client().admin().deleteTopic("bills.dead");

        restore(TrashRestore.of("bills.dead"));
        assertEquals(1, queue.stub().kickQueue(kick).getKicked());
        assertEquals("1", TestQueue.value(queue.takeOne()));
    }
}
