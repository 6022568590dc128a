package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.Await;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests about groups of which not all, or nothing, can be done.
class GroupEdgesTest {
    /// Has grown from one partition to three.
    private static final String GROWN = "grown";

    @AutoClose
    private static TestNode node;

    private static MetadataImage beforeTopic = MetadataImage.EMPTY;
    private static MetadataImage beforeGrowth = MetadataImage.EMPTY;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
        node.create(Samples.TOPIC, 2);
        GroupSamples.make(node);
        var topics = KafkaSide.of(node).broker().topics();
        beforeTopic = topics.image();
        node.create(GROWN, 1);
        beforeGrowth = topics.image();
        node.client().admin().createPartitions(GROWN, 3);
        try (var client = Wire.to(node)) {
            Await.await(
                    "the coordinator knows the added partitions",
                    () -> commit(client, 9, grown(offset(2, ""))).equals(List.of(Errors.NONE)));
        }
    }

    private static OffsetCommitRequestPartition offset(int partition, String note) {
        return new OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(5)
                .setCommittedMetadata(note);
    }

    @Test
    void eachPartitionOfACommitIsTakenOrRefused() throws IOException {
        var known = List.of(offset(0, "fits"), offset(1, "n".repeat(4_097)), offset(2, "unknown"), offset(-1, "none"));
        var request = new OffsetCommitRequestData()
                .setGroupId("edges")
                .setTopics(List.of(
                        new OffsetCommitRequestTopic().setName("nothing").setPartitions(List.of(offset(0, ""))),
                        new OffsetCommitRequestTopic().setName(Samples.TOPIC).setPartitions(known)));
        try (var client = Wire.to(node)) {
            var answer = (OffsetCommitResponse) client.ask(ApiKeys.OFFSET_COMMIT, 9, request);
            var errors = answer.data().topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(partition -> Errors.forCode(partition.errorCode()))
                    .toList();
            var unknown = Errors.UNKNOWN_TOPIC_OR_PARTITION;
            assertEquals(List.of(unknown, Errors.NONE, Errors.OFFSET_METADATA_TOO_LARGE, unknown, unknown), errors);
            var fetched = (OffsetFetchResponse) client.ask(
                    ApiKeys.OFFSET_FETCH, 2, GroupSamples.fetch("edges", 2).setTopics(null));
            var topics = fetched.group("edges").topics();
            assertEquals(1, topics.size());
            assertEquals("fits", topics.getFirst().partitions().getFirst().metadata());
        }
    }

    /// Each version sends either the name or the id.
    private static OffsetCommitRequestTopic grown(OffsetCommitRequestPartition... offsets) {
        return new OffsetCommitRequestTopic()
                .setName(GROWN)
                .setTopicId(KafkaSide.topicId(node, GROWN))
                .setPartitions(List.of(offsets));
    }

    private static OffsetCommitResponseData ask(Wire client, int version, OffsetCommitRequestTopic... topics)
            throws IOException {
        var request =
                new OffsetCommitRequestData().setGroupId(GroupSamples.GROUP).setTopics(List.of(topics));
        return ((OffsetCommitResponse) client.ask(ApiKeys.OFFSET_COMMIT, version, request)).data();
    }

    private static List<Errors> commit(Wire client, int version, OffsetCommitRequestTopic... topics)
            throws IOException {
        return ask(client, version, topics).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .toList();
    }

    @Test
    void aCommitByTopicIdStoresTheLastOffsetOfEachKnownPartition() throws IOException {
        var unknown = grown(offset(0, "unknown")).setTopicId(new Uuid(7, 7));
        var known = grown(offset(1, "first"), offset(3, "unknown"), offset(1, "last"));
        try (var client = Wire.to(node)) {
            assertEquals(
                    List.of(Errors.UNKNOWN_TOPIC_ID, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NONE),
                    commit(client, 10, unknown, known));

            var fetch = GroupSamples.fetch(GroupSamples.GROUP, 2);
            fetch.topics().getFirst().setName(GROWN).setPartitionIndexes(List.of(1));
            var fetched = (OffsetFetchResponse) client.ask(ApiKeys.OFFSET_FETCH, 2, fetch);
            var topic = fetched.group(GroupSamples.GROUP).topics().getFirst();
            assertEquals("last", topic.partitions().getFirst().metadata());
        }
    }

    @Test
    void aCommitIsCountedUnderTheFirstErrorOfItsResponse() throws IOException {
        var handler = KafkaSide.of(node).handler(ApiKeys.OFFSET_COMMIT);
        var taken = offset(0, "");
        var tooLong = offset(0, "n".repeat(4_097));
        var unknown = offset(3, "");
        try (var client = Wire.to(node)) {
            assertEquals(Errors.NONE, handler.firstError(ask(client, 9, grown(taken)), (short) 9));
            assertEquals(
                    Errors.OFFSET_METADATA_TOO_LARGE,
                    handler.firstError(ask(client, 9, grown(taken, tooLong, unknown)), (short) 9));
            assertEquals(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    handler.firstError(ask(client, 9, grown(taken), grown(unknown, tooLong)), (short) 9));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 9, 10})
    void aCommitWaitsForAnAddedPartition(int version) throws IOException {
        for (var old : List.of(beforeTopic, beforeGrowth)) {
            try (var port = new LaggingPort(KafkaSide.of(node).broker(), old);
                    var client = port.connect()) {
                assertEquals(
                        List.of(Errors.NONE, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION),
                        commit(client, version, grown(offset(0, ""), offset(2, ""), offset(-1, ""))));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aCommitInATransactionWaitsForAnAddedPartition(int version) throws Exception {
        var id = "grown in version " + version;
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setGroupId(GroupSamples.GROUP)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName(GROWN)
                        .setTopicId(KafkaSide.topicId(node, GROWN))
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setPartitionIndex(2)))));
        try (var client = Wire.to(node)) {
            var producer = TransactionSamples.begin(client, id);
            request.setProducerId(producer.producerId()).setProducerEpoch(producer.producerEpoch());
        }
        try (var port = new LaggingPort(KafkaSide.of(node).broker(), beforeGrowth);
                var client = port.connect()) {
            Await.await("the transaction's coordinator confirms", () -> {
                var errors =
                        client.ask(ApiKeys.TXN_OFFSET_COMMIT, version, request).errorCounts();
                if (errors.containsKey(Errors.COORDINATOR_LOAD_IN_PROGRESS)) {
                    return false;
                }
                assertEquals(Map.of(Errors.NONE, 1), errors);
                return true;
            });
        }
    }

    @Test
    void aJoinThatMakesNoSense() throws IOException {
        try (var client = Wire.to(node)) {
            var hasty = GroupSamples.join("edges", "").setSessionTimeoutMs(1);
            assertEquals(Errors.INVALID_SESSION_TIMEOUT, joined(client, hasty));
            assertEquals(Errors.INVALID_GROUP_ID, joined(client, GroupSamples.join("", "")));
            assertEquals(
                    Errors.INCONSISTENT_GROUP_PROTOCOL,
                    joined(client, GroupSamples.join("edges", "").setProtocolType("")));
        }
    }

    private static Errors joined(Wire client, JoinGroupRequestData request) throws IOException {
        return ((JoinGroupResponse) client.ask(ApiKeys.JOIN_GROUP, 0, request)).error();
    }

    @Test
    void whatIsNotThere() throws IOException {
        try (var client = Wire.to(node)) {
            var leave = GroupSamples.leave("edges", "nobody", 0);
            assertEquals(
                    Errors.UNKNOWN_MEMBER_ID,
                    ((LeaveGroupResponse) client.ask(ApiKeys.LEAVE_GROUP, 0, leave)).topLevelError());
            var describe = new DescribeGroupsRequestData().setGroups(List.of("nothing"));
            var old = (DescribeGroupsResponse) client.ask(ApiKeys.DESCRIBE_GROUPS, 5, describe);
            assertEquals("Dead", old.data().groups().getFirst().groupState());
            var now = (DescribeGroupsResponse) client.ask(ApiKeys.DESCRIBE_GROUPS, 6, describe);
            assertEquals(
                    Errors.GROUP_ID_NOT_FOUND.code(),
                    now.data().groups().getFirst().errorCode());
        }
    }
}
