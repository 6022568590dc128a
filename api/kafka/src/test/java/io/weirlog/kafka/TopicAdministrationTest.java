package io.weirlog.kafka;

import static io.weirlog.kafka.Admins.known;
import static io.weirlog.kafka.Admins.refused;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Topics come, grow and go by Kafka's own client.
class TopicAdministrationTest {
    private static final Map<String, Integer> PAGED = Map.of("page-1", 3, "page-2", 1, "page-3", 2);

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder).with(TopicKeys.NUM_PARTITIONS, "4").start();
        admin = Admins.of(node);
        PAGED.forEach((topic, partitions) -> node.create(topic, partitions));
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 1);
    }

    private static TopicDescription describe(String topic) throws Exception {
        return known(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
    }

    @Test
    void createsATopicAndTellsWhatItIs() throws Exception {
        var created = admin.createTopics(
                List.of(topic("orders", 3).configs(Map.of("cleanup.policy", "compact", "retention.ms", "5000"))));
        assertEquals(3, created.numPartitions("orders").get());
        assertEquals(1, created.replicationFactor("orders").get());
        var policy = created.config("orders").get().get("cleanup.policy");
        assertEquals("compact", policy.value());
        assertEquals(ConfigSource.DYNAMIC_TOPIC_CONFIG, policy.source());
        assertEquals(
                ConfigSource.DEFAULT_CONFIG,
                created.config("orders").get().get("segment.bytes").source());
        var found = describe("orders");
        assertEquals(3, found.partitions().size());
        assertEquals(created.topicId("orders").get(), found.topicId());
        assertEquals(List.of(), found.partitions().getFirst().elr());
    }

    private static Executable begins(String words, Supplier<KafkaFuture<?>> call) {
        return () -> {
            var message = String.valueOf(known(assertThrows(ExecutionException.class, call.get()::get)
                            .getCause())
                    .getMessage());
            assertTrue(message.startsWith(words), message);
        };
    }

    /// A shell script has only the text to tell these refusals from failures.
    @Test
    void theRefusalsOfASecondRunBeginWithKafkasWords() throws Exception {
        node.create("twice", 2);
        var unknown = "This server does not host this topic-partition.";
        var password = new UserScramCredentialDeletion("gone", ScramMechanism.SCRAM_SHA_256);
        assertAll(
                begins(
                        "Topic 'twice' already exists. topic \"twice\" exists already",
                        () -> admin.createTopics(List.of(topic("twice", 2))).all()),
                begins(unknown, () -> admin.deleteTopics(List.of("gone")).all()),
                begins(
                        unknown,
                        () -> admin.createPartitions(Map.of("gone", NewPartitions.increaseTo(2)))
                                .all()),
                begins(
                        "Topic already has 2 partition(s).",
                        () -> admin.createPartitions(Map.of("twice", NewPartitions.increaseTo(2)))
                                .all()),
                begins(
                        "The topic twice currently has 2 partition(s); 1 would not be an increase.",
                        () -> admin.createPartitions(Map.of("twice", NewPartitions.increaseTo(1)))
                                .all()),
                begins(
                        "No partition reassignment is in progress.",
                        () -> admin.alterPartitionReassignments(
                                        Map.of(new TopicPartition("twice", 0), Optional.empty()))
                                .all()),
                begins(
                        "The group id does not exist.",
                        () -> admin.deleteConsumerGroups(List.of("gone")).all()),
                begins(
                        "Group gone not found.",
                        () -> admin.describeConsumerGroups(List.of("gone")).all()),
                begins(
                        "Group gone not found.",
                        () -> admin.describeShareGroups(List.of("gone")).all()),
                begins(
                        "Attempt to delete a user credential that does not exist",
                        () -> admin.alterUserScramCredentials(List.of(password)).all()),
                begins(
                        "Attempt to describe a user credential that does not exist: gone",
                        () -> admin.describeUserScramCredentials(List.of("gone"))
                                .description("gone")));
    }

    @Test
    void successHasNoMessage() throws Exception {
        var request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreatableTopic().setName("quiet").setNumPartitions(1).setReplicationFactor((short) 1));
        try (var client = Wire.to(node)) {
            var answer = (CreateTopicsResponse) client.ask(ApiKeys.CREATE_TOPICS, 7, request);
            assertEquals(Map.of(Errors.NONE, 1), answer.errorCounts());
            assertNull(answer.data().topics().find("quiet").errorMessage());
        }
    }

    @Test
    void leavesTheNumbersToTheBroker() throws Exception {
        var created = admin.createTopics(List.of(new NewTopic("usual", Optional.empty(), Optional.empty())));
        assertEquals(4, created.numPartitions("usual").get());
        assertEquals(1, created.replicationFactor("usual").get());
        assertEquals(4, describe("usual").partitions().size());
    }

    @Test
    void checksWithoutCreating() throws Exception {
        var onlyChecked = new CreateTopicsOptions().validateOnly(true);
        var checked = admin.createTopics(
                List.of(
                        new NewTopic("checked", Optional.empty(), Optional.empty()),
                        topic("wrong", 1).configs(Map.of("retention.ms", "soon"))),
                onlyChecked);
        assertEquals(4, checked.numPartitions("checked").get());
        assertEquals(Uuid.ZERO_UUID, checked.topicId("checked").get());
        assertTrue(refused(InvalidConfigurationException.class, checked.values().get("wrong"))
                .contains("retention.ms"));
        assertEquals(Set.of(), intersection(Set.of("checked", "wrong")));
    }

    private static Set<String> intersection(Set<String> names) throws Exception {
        var found = new TreeSet<>(admin.listTopics().names().get());
        found.retainAll(names);
        return found;
    }

    @Test
    void takesAssignmentsByHand() throws Exception {
        var assigned = admin.createTopics(List.of(
                new NewTopic("by-hand", Map.of(0, List.of(1), 1, List.of(1))),
                new NewTopic("with-a-gap", Map.of(0, List.of(1), 2, List.of(1))),
                new NewTopic("elsewhere", Map.of(0, List.of(9)))));
        assertEquals(2, assigned.numPartitions("by-hand").get());
        assertEquals(2, describe("by-hand").partitions().size());
        refused(InvalidReplicaAssignmentException.class, assigned.values().get("with-a-gap"));
        refused(InvalidReplicaAssignmentException.class, assigned.values().get("elsewhere"));
    }

    /// What is wrong with one topic is told of it, and the others are created.
    @Test
    void judgesEachTopicByItself() throws Exception {
        admin.createTopics(List.of(topic("there", 1))).all().get();
        var results = admin.createTopics(List.of(
                        topic("fine", 1),
                        topic("there", 1),
                        topic("no name", 1),
                        topic("none", 0),
                        topic("many", 1_000_000),
                        new NewTopic("replicated", 1, (short) 2),
                        topic("tiered", 1).configs(Map.of("remote.storage.enable", "true")),
                        topic("misspelt", 1).configs(Map.of("retention.msec", "1"))))
                .values();
        known(results.get("fine")).get();
        refused(TopicExistsException.class, results.get("there"));
        refused(InvalidTopicException.class, results.get("no name"));
        refused(InvalidPartitionsException.class, results.get("none"));
        refused(InvalidPartitionsException.class, results.get("many"));
        refused(InvalidReplicationFactorException.class, results.get("replicated"));
        assertTrue(refused(InvalidConfigurationException.class, results.get("tiered"))
                .contains("remote.storage.enable"));
        assertTrue(refused(InvalidConfigurationException.class, results.get("misspelt"))
                .contains("retention.msec"));
    }

    @Test
    void tellsADotFromAnUnderscore() throws Exception {
        admin.createTopics(List.of(topic("a.b", 1), topic("a_b", 2))).all().get();
        assertEquals(1, describe("a.b").partitions().size());
        assertEquals(2, describe("a_b").partitions().size());
    }

    /// Nobody can tell which of the two is meant; the Java client sends no such request.
    @Test
    void refusesATopicThatIsNamedTwice() throws Exception {
        var request = new CreateTopicsRequestData().setTimeoutMs(10_000);
        for (var partitions : List.of(1, 2)) {
            request.topics()
                    .add(new CreatableTopic()
                            .setName("twice")
                            .setNumPartitions(partitions)
                            .setReplicationFactor((short) 1));
        }
        request.topics()
                .add(new CreatableTopic().setName("once").setNumPartitions(1).setReplicationFactor((short) 1));
        try (var client = Wire.to(node)) {
            var answer = (CreateTopicsResponse) client.ask(ApiKeys.CREATE_TOPICS, 7, request);
            assertEquals(2, answer.data().topics().size());
            assertEquals(
                    Errors.INVALID_REQUEST.code(),
                    answer.data().topics().find("twice").errorCode());
            assertEquals(Errors.NONE.code(), answer.data().topics().find("once").errorCode());
        }
        assertEquals(Set.of("once"), intersection(Set.of("once", "twice")));
    }

    /// librdkafka's bindings give no time, and take it for a success when that is over.
    @Test
    void createsForWhoeverGivesNoTime() throws Exception {
        var request = new CreateTopicsRequestData().setTimeoutMs(0);
        request.topics()
                .add(new CreatableTopic().setName("at-once").setNumPartitions(1).setReplicationFactor((short) 1));
        try (var client = Wire.to(node)) {
            var answer = (CreateTopicsResponse) client.ask(ApiKeys.CREATE_TOPICS, 4, request);
            assertEquals(Map.of(Errors.NONE, 1), answer.errorCounts());
        }
        assertEquals(1, describe("at-once").partitions().size());
    }

    @Test
    void deletesByNameAndById() throws Exception {
        admin.createTopics(List.of(topic("old", 1), topic("older", 1))).all().get();
        var id = describe("older").topicId();
        var unknown = Uuid.randomUuid();
        var byName = admin.deleteTopics(List.of("old", "never-there")).topicNameValues();
        known(byName.get("old")).get();
        refused(UnknownTopicOrPartitionException.class, byName.get("never-there"));
        var byId = admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id, unknown)))
                .topicIdValues();
        known(byId.get(id)).get();
        refused(UnknownTopicIdException.class, byId.get(unknown));
        assertEquals(Set.of(), intersection(Set.of("old", "older")));
    }

    @Test
    void addsPartitions() throws Exception {
        admin.createTopics(List.of(topic("growing", 2))).all().get();
        var onlyChecked = new CreatePartitionsOptions().validateOnly(true);
        admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(3)), onlyChecked)
                .all()
                .get();
        assertEquals(2, describe("growing").partitions().size());
        admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(4, List.of(List.of(1), List.of(1)))))
                .all()
                .get();
        assertEquals(4, describe("growing").partitions().size());
        var refused = admin.createPartitions(Map.of(
                        "growing",
                        NewPartitions.increaseTo(4),
                        "not-there",
                        NewPartitions.increaseTo(4),
                        "usual-again",
                        NewPartitions.increaseTo(5, List.of(List.of(1)))))
                .values();
        refused(InvalidPartitionsException.class, refused.get("growing"));
        refused(UnknownTopicOrPartitionException.class, refused.get("not-there"));
        refused(UnknownTopicOrPartitionException.class, refused.get("usual-again"));
    }

    @Test
    void showsTheClustersOwnTopicAndKeepsIt() throws Exception {
        try (var client = Wire.to(node)) {
            client.ask(ApiKeys.FIND_COORDINATOR, 4, Samples.request(ApiKeys.FIND_COORDINATOR, 4));
        }
        assertTrue(describe("__offsets").isInternal());
        assertTrue(!admin.listTopics().names().get().contains("__offsets"));
        refused(
                PolicyViolationException.class,
                admin.deleteTopics(List.of("__offsets")).all());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 6, 7})
    void describesTopicsPageByPage(int partitionsPerPage) throws Exception {
        var found = admin.describeTopics(
                        PAGED.keySet(), new DescribeTopicsOptions().partitionSizeLimitPerResponse(partitionsPerPage))
                .allTopicNames()
                .get();
        assertEquals(
                Map.of("page-1", List.of(0, 1, 2), "page-2", List.of(0), "page-3", List.of(0, 1)),
                found.values().stream()
                        .collect(Collectors.toMap(
                                TopicDescription::name,
                                topic -> topic.partitions().stream()
                                        .map(TopicPartitionInfo::partition)
                                        .toList())));
    }
}
