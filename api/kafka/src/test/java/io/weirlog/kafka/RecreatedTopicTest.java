package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// A connection has read three records of a topic by name. Then the topic is deleted and created again.
class RecreatedTopicTest {
    private static final short BY_NAME = 11;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private Wire client;

    private String topic;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
    }

    @BeforeEach
    void readAndRecreate(TestInfo test) throws IOException {
        topic = test.getTestMethod().orElseThrow().getName();
        client = Wire.to(node);
        node.create(topic, 1);
        node.append(topic, 0, "a", "b", "c");
        assertEquals(Errors.NONE, fetch(client, 0));
        node.client().admin().deleteTopic(topic);
        node.create(topic, 1);
    }

    private Errors fetch(Wire connection, long offset) throws IOException {
        var request = Samples.fetch(topic, offset);
        return Errors.forCode(Samples.fetched(connection, BY_NAME, request).errorCode());
    }

    @Test
    void theOldOffsetIsRefusedOnceAndOnlyOnItsConnection() throws IOException {
        node.append(topic, 0, "1", "2", "3", "4", "5");
        try (var other = Wire.to(node)) {
            assertEquals(Errors.NONE, fetch(other, 3));
        }
        assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetch(client, 3));
        assertEquals(Errors.NONE, fetch(client, 3));
    }

    @Test
    void otherConsumersOfTheConnectionNeitherGetNorHideTheError() throws IOException {
        node.append(topic, 0, "1", "2", "3", "4", "5");
        for (long offset : List.of(0L, 5L, 2L)) {
            assertEquals(Errors.NONE, fetch(client, offset));
        }
        assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetch(client, 3));
    }

    @Test
    void aConsumerThatHasReadTheNewTopicMayReachTheSameOffset() throws IOException {
        node.append(topic, 0, "1", "2", "3");
        assertEquals(Errors.NONE, fetch(client, 0));
        assertEquals(Errors.NONE, fetch(client, 3));
    }

    @Test
    void anOffsetBeyondTheNewEndIsNotRefusedASecondTime() throws IOException {
        assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetch(client, 3));
        node.append(topic, 0, "1", "2", "3", "4");
        assertEquals(Errors.NONE, fetch(client, 3));
    }

    @Test
    void aConsumerMayResetToTheSameOffset() throws IOException {
        node.append(topic, 0, "1", "2", "3");
        var latest = new ListOffsetsPartition().setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
        var request = new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(List.of(latest))));
        client.ask(ApiKeys.LIST_OFFSETS, 5, request);
        assertEquals(Errors.NONE, fetch(client, 3));
    }
}
