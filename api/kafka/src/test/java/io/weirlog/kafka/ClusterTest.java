package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Three brokers, each in a rack of its own: clients find the leaders by themselves.
class ClusterTest {
    private static final int BROKERS = 3;

    @AutoClose
    private static TestCluster cluster;

    private String topicName;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = KafkaSetup.cluster(folder, BROKERS);
        for (var id = 1; id <= BROKERS; id++) {
            cluster.with(id, ControllerKeys.BROKER_RACK, "rack-" + id);
        }
        cluster.startAll();
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        topicName = test.getTestMethod().orElseThrow().getName();
        cluster.createTopic(topicName, 1);
    }

    private MetadataResponsePartition partition(Wire client, int partition) throws IOException {
        var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(topicName)));
        var found = (MetadataResponse) client.ask(ApiKeys.METADATA, 12, request);
        return found.data().topics().iterator().next().partitions().stream()
                .filter(one -> one.partitionIndex() == partition)
                .findFirst()
                .orElseThrow();
    }

    /// A broker that does not lead the partition, and one that does.
    private record Places(TestNode other, TestNode leader, int leaderId) {}

    private Places places(int partition) throws IOException {
        try (var client = Wire.to(cluster.node(1))) {
            var leader = partition(client, partition).leaderId();
            return new Places(cluster.node(leader % BROKERS + 1), cluster.node(leader), leader);
        }
    }

    @Test
    void tellsWhoIsAtTheWrongBrokerOfTheLeader() throws IOException {
        var places = places(0);
        try (var client = Wire.to(places.other)) {
            var request = Samples.produce(topicName, -1, Samples.records("value"));
            var topic = request.topicData().iterator().next();
            topic.setPartitionData(Collections.nCopies(2, topic.partitionData().getFirst()));
            var answer = (ProduceResponse) client.ask(ApiKeys.PRODUCE, 12, request);
            var refused = Samples.produced(answer);
            assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), refused.errorCode());
            assertEquals(places.leaderId, refused.currentLeader().leaderId());
            var endpoint = Objects.requireNonNull(answer.data().nodeEndpoints().find(places.leaderId));
            assertEquals(KafkaSide.of(places.leader).port(), endpoint.port());
            assertEquals(1, answer.data().nodeEndpoints().size());
            var beyond = Samples.fetch(topicName, 7);
            var fetched = Samples.fetched(client, 12, beyond);
            assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), fetched.errorCode());
            assertEquals(places.leaderId, fetched.currentLeader().leaderId());
            var version = ApiKeys.FETCH.latestVersion();
            var byId = TopicIds.with(KafkaSide.topicId(places.other, topicName), beyond);
            var endpoints = ((FetchResponse) client.ask(ApiKeys.FETCH, version, byId))
                    .data()
                    .nodeEndpoints();
            assertEquals(1, endpoints.size());
            var told = Objects.requireNonNull(endpoints.find(places.leaderId));
            assertEquals(KafkaSide.of(places.leader).port(), told.port());
            assertEquals("rack-" + places.leaderId, told.rack());
        }
    }

    @Test
    @Tag("slow")
    void aFollowerServesReadersWithoutARackAndDescribesItsProducers() throws IOException {
        var places = places(0);
        KafkaClients.write(places.leader, topicName, 1, 0, 1);
        try (var leader = Wire.to(places.leader);
                var follower = Wire.to(places.other)) {
            var fetch = Samples.fetch(topicName, 0).setMinBytes(1).setMaxWaitMs(15_000);
            assertEquals(
                    Errors.NOT_LEADER_OR_FOLLOWER.code(),
                    Samples.fetched(follower, 10, fetch).errorCode());
            var describe = new DescribeProducersRequestData();
            describe.topics().add(new TopicRequest().setName(topicName).setPartitionIndexes(List.of(0)));
            assertAll(
                    () -> assertEquals(List.of("0"), Samples.values((Records)
                            Samples.fetched(follower, 11, fetch).records())),
                    () -> assertEquals(
                            leader.ask(ApiKeys.DESCRIBE_PRODUCERS, 0, describe).data(),
                            follower.ask(ApiKeys.DESCRIBE_PRODUCERS, 0, describe)
                                    .data()));
        }
    }

    @Test
    @Tag("slow")
    void aFollowerLooksUpOffsetsOnlyForToolsThatCompareReplicas() throws IOException {
        try (var client = Wire.to(places(0).other)) {
            var lookup = (ListOffsetsRequestData) Samples.request(ApiKeys.LIST_OFFSETS, 7);
            lookup.topics().getFirst().setName(topicName);
            lookup.setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID);
            await(
                    "the follower answers",
                    () -> client.ask(ApiKeys.LIST_OFFSETS, 7, lookup)
                            .errorCounts()
                            .containsKey(Errors.NONE));
            lookup.setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID);
            assertEquals(
                    Map.of(Errors.NOT_LEADER_OR_FOLLOWER, 1),
                    client.ask(ApiKeys.LIST_OFFSETS, 7, lookup).errorCounts());
        }
    }

    /// KIP-392.
    @Test
    @Tag("slow")
    void sendsReadersToTheReplicaInTheirRack() throws IOException {
        var places = places(0);
        var near = places.leaderId % BROKERS + 1;
        try (var client = Wire.to(places.leader);
                var follower = Wire.to(places.other)) {
            client.ask(ApiKeys.PRODUCE, 12, Samples.produce(topicName, -1, Samples.records("value")));
            var request = Samples.fetch(topicName, 0)
                    .setRackId("rack-" + near)
                    .setMinBytes(1)
                    .setMaxWaitMs(30_000);
            assertEquals(near, only(client.ask(ApiKeys.FETCH, 12, request)).preferredReadReplica());
            var beyond = Samples.fetch(topicName, 7).setRackId("rack-" + near);
            assertEquals(
                    Errors.OFFSET_OUT_OF_RANGE.code(),
                    only(client.ask(ApiKeys.FETCH, 12, beyond)).errorCode());
            await(() -> {
                var read = only(follower.ask(ApiKeys.FETCH, 12, request));
                return read.errorCode() == 0
                        && Samples.values((Records) read.records()).equals(List.of("value"));
            });
        }
        try (var follower = Wire.to(places.other)) {
            var comparing = Samples.fetch(topicName, 0).setReplicaId(FetchRequest.DEBUGGING_CONSUMER_ID);
            assertEquals(List.of("value"), Samples.values((Records)
                    Samples.fetched(follower, 12, comparing).records()));
        }
        try (var consumer = KafkaClients.consumer(cluster.node(1), Map.of("client.rack", "rack-" + near))) {
            consumer.assign(List.of(new TopicPartition(topicName, 0)));
            assertEquals("value", KafkaClients.poll(consumer, 1).getFirst().value());
        }
    }

    private static PartitionData only(AbstractResponse fetched) {
        return ((FetchResponse) fetched)
                .data()
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }
}
