package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Topics that clients name by their ids (KIP-516).
class TopicIdTest {
    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
    }

    private static Set<Errors> errors(Wire client, ApiKeys key, ApiMessage request) throws IOException {
        return client.ask(key, key.latestVersion(), request).errorCounts().keySet();
    }

    @Test
    void allAnswersNameATopicByTheSameId() throws Exception {
        try (var admin = Admins.of(node)) {
            var created = admin.createTopics(List.of(new NewTopic("same", 1, (short) 1)));
            var id = created.topicId("same").get();
            assertEquals(KafkaSide.topicId(node, "same"), id);
            var listed = admin.listTopics().namesToListings().get().get("same");
            assertEquals(id, listed == null ? Uuid.ZERO_UUID : listed.topicId());
            var described =
                    admin.describeTopics(List.of("same")).allTopicNames().get();
            assertEquals(
                    List.of(id),
                    described.values().stream().map(topic -> topic.topicId()).toList());
            var found = admin.describeTopics(TopicCollection.ofTopicIds(List.of(id)))
                    .allTopicIds()
                    .get();
            assertEquals(
                    List.of("same"),
                    found.values().stream().map(topic -> topic.name()).toList());
        }
    }

    /// Its name belongs to another topic, which nobody may read or change by the old id.
    @Test
    void theIdOfADeletedTopicFindsNothing() throws Exception {
        node.create(Samples.TOPIC, 1);
        GroupSamples.make(node);
        var old = KafkaSide.topicId(node, Samples.TOPIC);
        try (var client = Wire.to(node)) {
            var produce = TopicIds.with(old, Samples.produce(Samples.TOPIC, -1, Samples.records("old")));
            var commit = TopicIds.with(old, GroupSamples.commit(GroupSamples.GROUP, "", -1, 1));
            assertEquals(Set.of(Errors.NONE), errors(client, ApiKeys.PRODUCE, produce));
            assertEquals(Set.of(Errors.NONE), errors(client, ApiKeys.OFFSET_COMMIT, commit));
            node.client().admin().deleteTopic(Samples.TOPIC);
            node.create(Samples.TOPIC, 1);
            assertNotEquals(old, KafkaSide.topicId(node, Samples.TOPIC));
            var unknown = Set.of(Errors.UNKNOWN_TOPIC_ID);
            assertEquals(unknown, errors(client, ApiKeys.PRODUCE, produce));
            assertEquals(unknown, errors(client, ApiKeys.OFFSET_COMMIT, commit));
            assertEquals(Errors.UNKNOWN_TOPIC_ID, fetchError(client, old));
            assertEquals(Errors.UNKNOWN_TOPIC_ID.code(), committed(client, old).errorCode());
            assertEquals(
                    unknown,
                    errors(
                            client,
                            ApiKeys.METADATA,
                            new MetadataRequestData()
                                    .setTopics(List.of(new MetadataRequestTopic()
                                            .setName(null)
                                            .setTopicId(old)))));
            assertEquals(
                    unknown,
                    errors(
                            client,
                            ApiKeys.DELETE_TOPICS,
                            new DeleteTopicsRequestData()
                                    .setTimeoutMs(10_000)
                                    .setTopics(List.of(
                                            new DeleteTopicState().setName(null).setTopicId(old)))));
            var fresh = KafkaSide.topicId(node, Samples.TOPIC);
            assertEquals(Errors.NONE, fetchError(client, fresh));
            assertEquals(
                    OffsetFetchResponse.INVALID_OFFSET, committed(client, fresh).committedOffset());
            assertEquals(0, Samples.fetched(client, Samples.TOPIC).highWatermark());
        }
    }

    private static Errors fetchError(Wire client, Uuid topic) throws IOException {
        var request = TopicIds.with(topic, Samples.fetch(Samples.TOPIC, 0));
        return Errors.forCode(
                Samples.fetched(client, ApiKeys.FETCH.latestVersion(), request).errorCode());
    }

    private static OffsetFetchResponsePartitions committed(Wire client, Uuid topic) throws IOException {
        var version = ApiKeys.OFFSET_FETCH.latestVersion();
        var request = TopicIds.with(topic, GroupSamples.fetch(GroupSamples.GROUP, version));
        var answer = (OffsetFetchResponse) client.ask(ApiKeys.OFFSET_FETCH, version, request);
        return answer.group(GroupSamples.GROUP).topics().getFirst().partitions().getFirst();
    }
}
