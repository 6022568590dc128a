package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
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

/// Requests about groups of which not all, or nothing, can be done.
class GroupEdgesTest {
    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
        node.create(Samples.TOPIC, 2);
        GroupSamples.make(node);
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
