package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests about five topics, of which the client may use four.
class PartialRightsTest {
    private static final String FOREIGN = "foreign";
    private static final List<String> TOPICS = List.of("own-1", "own-2", FOREIGN, "own-3", "own-4");
    private static final String GROUP = "readers";

    @AutoClose
    private static TestNode node;

    private static String token;

    @AutoClose
    private Wire client;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder).start();
        TOPICS.forEach(topic -> node.create(topic, 1));
        var access = node.client().admin().access();
        token = access.createToken("ann", Duration.ofHours(1), "").text();
        access.alterRules(
                List.of(),
                List.of(
                        AccessRule.allow("ann", AccessOperation.ALL, ResourceType.TOPIC, "own-*"),
                        AccessRule.allow("ann", AccessOperation.ALL, ResourceType.GROUP, GROUP)),
                true);
    }

    @BeforeEach
    void connect() throws IOException {
        client = Wire.to(node);
        Logged.in(client, token);
    }

    /// What becomes of the foreign topic, and `other` of the rest.
    private static <T> Map<String, T> all(T other, T foreign) {
        var all = new TreeMap<String, T>();
        TOPICS.forEach(topic -> all.put(topic, topic.equals(FOREIGN) ? foreign : other));
        return all;
    }

    private static Map<String, String> names() {
        return TOPICS.stream()
                .collect(
                        Collectors.toMap(topic -> KafkaSide.topicId(node, topic).toString(), topic -> topic));
    }

    @Test
    void writesAndReadsTheOthers() throws IOException {
        for (int version : new int[] {3, 12, 13}) {
            var written = Samples.produce(TOPICS.getFirst(), -1, Samples.records("in " + version));
            TOPICS.stream()
                    .skip(1)
                    .forEach(topic -> written.topicData()
                            .addAll(Samples.produce(topic, -1, Samples.records("in " + version)).topicData().stream()
                                    .map(one -> one.duplicate())
                                    .toList()));
            written.topicData().forEach(topic -> topic.setTopicId(KafkaSide.topicId(node, topic.name())));
            var names = names();
            var errors = new TreeMap<String, Errors>();
            ((ProduceResponse) client.ask(ApiKeys.PRODUCE, version, written))
                    .data()
                    .responses()
                    .forEach(topic -> errors.put(
                            topic.name().isEmpty() ? names.get(topic.topicId().toString()) : topic.name(),
                            Errors.forCode(topic.partitionResponses().getFirst().errorCode())));
            assertEquals(all(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED), errors, () -> "in version " + version);
        }
        var expected = List.of("in 3", "in 12", "in 13");
        for (int version : new int[] {4, 12, 18}) {
            var wanted = Samples.fetch(TOPICS.getFirst(), 0);
            wanted.setTopics(TOPICS.stream()
                    .map(topic ->
                            Samples.fetch(topic, 0).topics().getFirst().setTopicId(KafkaSide.topicId(node, topic)))
                    .toList());
            var names = names();
            var values = new TreeMap<String, List<String>>();
            ((FetchResponse) client.ask(ApiKeys.FETCH, version, wanted))
                    .data()
                    .responses()
                    .forEach(topic -> values.put(
                            topic.topic().isEmpty() ? names.get(topic.topicId().toString()) : topic.topic(),
                            Samples.values(
                                    (Records) topic.partitions().getFirst().records())));
            assertEquals(all(expected, List.of()), values, () -> "in version " + version);
        }
    }

    @Test
    void seesTheOthers() throws IOException {
        for (int version : new int[] {0, 12}) {
            var named = new MetadataRequestData()
                    .setTopics(TOPICS.stream()
                            .map(topic -> new MetadataRequestTopic().setName(topic))
                            .toList());
            var found = (MetadataResponse) client.ask(ApiKeys.METADATA, version, named);
            assertEquals(Map.of(FOREIGN, Errors.TOPIC_AUTHORIZATION_FAILED), found.errors());
            assertEquals(5, found.data().topics().size());
            var every = new MetadataRequestData().setTopics(version == 0 ? List.of() : null);
            assertEquals(
                    Set.of("own-1", "own-2", "own-3", "own-4"),
                    ((MetadataResponse) client.ask(ApiKeys.METADATA, version, every)).topicsByError(Errors.NONE));
        }
    }

    /// Somebody else has committed for the foreign one.
    @Test
    void findsTheirOffsetsAmongAllOfAGroup() throws IOException {
        try (var admin = Wire.to(node)) {
            Logged.in(admin, NodeSetup.ADMIN_TOKEN);
            var commit = GroupSamples.commit(GROUP, "", -1, 7);
            commit.setTopics(TOPICS.stream()
                    .map(topic -> GroupSamples.commit(GROUP, "", -1, 7)
                            .topics()
                            .getFirst()
                            .setName(topic))
                    .toList());
            await("the coordinator is ready", () -> {
                // The first lookup makes the topic that keeps the group.
                admin.ask(ApiKeys.FIND_COORDINATOR, 4, Samples.request(ApiKeys.FIND_COORDINATOR, 4));
                var errors = admin.ask(ApiKeys.OFFSET_COMMIT, 8, commit)
                        .errorCounts()
                        .keySet();
                if (errors.contains(Errors.NOT_COORDINATOR) || errors.contains(Errors.COORDINATOR_LOAD_IN_PROGRESS)) {
                    return false;
                }
                assertEquals(Set.of(Errors.NONE), errors);
                return true;
            });
        }
        var offsets = new HashMap<String, Long>();
        var older = new OffsetFetchRequestData().setGroupId(GROUP).setTopics(null);
        ((OffsetFetchResponse) client.ask(ApiKeys.OFFSET_FETCH, 2, older))
                .data()
                .topics()
                .forEach(topic ->
                        offsets.put(topic.name(), topic.partitions().getFirst().committedOffset()));
        assertEquals(Map.of("own-1", 7L, "own-2", 7L, "own-3", 7L, "own-4", 7L), offsets);
        offsets.clear();
        var newer = new OffsetFetchRequestData()
                .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(null)));
        var names = names();
        ((OffsetFetchResponse) client.ask(ApiKeys.OFFSET_FETCH, 10, newer))
                .data()
                .groups()
                .getFirst()
                .topics()
                .forEach(topic -> offsets.put(
                        String.valueOf(names.get(topic.topicId().toString())),
                        topic.partitions().getFirst().committedOffset()));
        assertEquals(Map.of("own-1", 7L, "own-2", 7L, "own-3", 7L, "own-4", 7L), offsets);
    }
}
