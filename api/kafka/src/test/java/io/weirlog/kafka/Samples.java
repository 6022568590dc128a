package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ProduceResponse;

/// A request for each API that is served, which a broker with the topic answers with all that the API tells.
public final class Samples {
    public static final String TOPIC = "sample";

    private static final int BYTES_MAX = 1 << 20;

    private Samples() {}

    /// Made for that version: a field that it does not have cannot be sent.
    static ApiMessage request(ApiKeys key, int version) {
        return GroupSamples.request(key, version)
                .or(() -> TransactionSamples.request(key))
                .or(() -> AccessSamples.request(key))
                .or(() -> ShareSamples.request(key))
                .orElseGet(() -> ofTopics(key, version));
    }

    private static ApiMessage ofTopics(ApiKeys key, int version) {
        return switch (key) {
            case PRODUCE -> produce(TOPIC, -1, records("a value"));
            case FETCH -> fetch(TOPIC, 0);
            case LIST_OFFSETS ->
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(List.of(new ListOffsetsTopic()
                                .setName(TOPIC)
                                .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(-1)))));
            case METADATA -> new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(TOPIC)));
            case FIND_COORDINATOR ->
                version < 4
                        ? new FindCoordinatorRequestData().setKey("group")
                        : new FindCoordinatorRequestData().setCoordinatorKeys(List.of("group", "another"));
            case API_VERSIONS ->
                new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
            case INIT_PRODUCER_ID -> new InitProducerIdRequestData().setTransactionalId(null);
            case OFFSET_FOR_LEADER_EPOCH -> {
                var request = new OffsetForLeaderEpochRequestData();
                request.topics()
                        .add(new OffsetForLeaderTopic()
                                .setTopic(TOPIC)
                                .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(1))));
                yield request;
            }
            case DESCRIBE_CLUSTER -> new DescribeClusterRequestData();
            default -> AdminSamples.request(key, version);
        };
    }

    static void assertServed(Wire client) throws IOException {
        var answer = client.ask(ApiKeys.API_VERSIONS, 0, request(ApiKeys.API_VERSIONS, 0));
        assertEquals(ApiKeys.API_VERSIONS, answer.apiKey());
    }

    /// One batch.
    static MemoryRecords records(String... values) {
        return MemoryRecords.withRecords(
                Compression.NONE,
                Stream.of(values)
                        .map(value -> new SimpleRecord(value.getBytes(UTF_8)))
                        .toArray(SimpleRecord[]::new));
    }

    static List<String> values(Records records) {
        return StreamSupport.stream(records.records().spliterator(), false)
                .map(record -> UTF_8.decode(record.value()).toString())
                .toList();
    }

    static ProduceRequestData produce(String topic, int acks, MemoryRecords records) {
        var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(10_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        return request;
    }

    /// The answer for the one partition of a produce request.
    static PartitionProduceResponse produced(AbstractResponse answer) {
        var topics = ((ProduceResponse) answer).data().responses();
        return topics.iterator().next().partitionResponses().getFirst();
    }

    /// The offset of partition 0 at the time.
    static ListOffsetsPartitionResponse listed(TestNode node, String topic, long timestamp) throws IOException {
        var request = (ListOffsetsRequestData) request(ApiKeys.LIST_OFFSETS, 7);
        request.topics().getFirst().setName(topic).partitions().getFirst().setTimestamp(timestamp);
        try (var client = Wire.to(node)) {
            var answer = (ListOffsetsResponse) client.ask(ApiKeys.LIST_OFFSETS, 7, request);
            return answer.data().topics().getFirst().partitions().getFirst();
        }
    }

    /// What partition 0 has.
    static PartitionData fetched(Wire client, String topic) throws IOException {
        return fetched(client, 12, fetch(topic, 0));
    }

    /// The answer for the one partition of the request.
    static PartitionData fetched(Wire client, int version, FetchRequestData request) throws IOException {
        var answer = (FetchResponse) client.ask(ApiKeys.FETCH, version, request);
        return answer.data().responses().getFirst().partitions().getFirst();
    }

    static FetchRequestData fetch(String topic, long offset) {
        return new FetchRequestData()
                .setMaxBytes(BYTES_MAX)
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(
                                new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(BYTES_MAX)))));
    }
}
