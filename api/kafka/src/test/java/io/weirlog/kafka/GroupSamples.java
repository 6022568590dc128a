package io.weirlog.kafka;

import io.weirlog.server.fixture.TestNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Requests about groups, for [Samples]. Those of members are a stranger's: nobody waits for their answers.
public final class GroupSamples {
    static final String GROUP = "sample";
    private static final String STRANGER = "nobody";
    private static final int TIMEOUT_MILLIS = 10_000;

    private GroupSamples() {}

    /// Makes the groups that there are requests about.
    public static void make(TestNode node) throws ExecutionException, InterruptedException {
        make(node, Map.of());
    }

    /// @param login of the client that makes them
    static void make(TestNode node, Map<String, Object> login) throws ExecutionException, InterruptedException {
        try (var admin = Admins.of(node, login)) {
            var offsets = Map.of(new TopicPartition(Samples.TOPIC, 0), new OffsetAndMetadata(1));
            admin.alterConsumerGroupOffsets(GROUP, offsets).all().get();
            for (var version = 0; version <= 3; version++) {
                admin.alterConsumerGroupOffsets(deleted(version), offsets).all().get();
            }
        }
    }

    private static String deleted(int version) {
        return "deleted in version " + version;
    }

    /// Empty if the API is not about groups.
    static Optional<ApiMessage> request(ApiKeys key, int version) {
        return Optional.ofNullable(
                switch (key) {
                    case OFFSET_COMMIT -> commit(GROUP, "", -1, 1);
                    case OFFSET_FETCH -> fetch(GROUP, version);
                    case JOIN_GROUP -> join(GROUP, STRANGER);
                    case SYNC_GROUP ->
                        new SyncGroupRequestData().setGroupId(GROUP).setMemberId(STRANGER);
                    case HEARTBEAT ->
                        new HeartbeatRequestData().setGroupId(GROUP).setMemberId(STRANGER);
                    case LEAVE_GROUP -> leave(GROUP, STRANGER, version);
                    case DESCRIBE_GROUPS -> new DescribeGroupsRequestData().setGroups(List.of(GROUP));
                    case LIST_GROUPS -> new ListGroupsRequestData();
                    case DELETE_GROUPS -> new DeleteGroupsRequestData().setGroupsNames(List.of(deleted(version)));
                    case OFFSET_DELETE -> {
                        var topic = new OffsetDeleteRequestTopic()
                                .setName(Samples.TOPIC)
                                .setPartitions(List.of(new OffsetDeleteRequestPartition()));
                        var request = new OffsetDeleteRequestData().setGroupId(GROUP);
                        request.topics().add(topic);
                        yield request;
                    }
                    case CONSUMER_GROUP_HEARTBEAT ->
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId("consumers")
                                .setMemberId("consumer")
                                .setRebalanceTimeoutMs(TIMEOUT_MILLIS)
                                .setSubscribedTopicNames(List.of(Samples.TOPIC))
                                .setTopicPartitions(List.of());
                    case CONSUMER_GROUP_DESCRIBE ->
                        new ConsumerGroupDescribeRequestData().setGroupIds(List.of("consumers"));
                    default -> null;
                });
    }

    static JoinGroupRequestData join(String group, String member) {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setSessionTimeoutMs(TIMEOUT_MILLIS)
                .setRebalanceTimeoutMs(TIMEOUT_MILLIS)
                .setProtocolType("test");
        request.protocols().add(new JoinGroupRequestProtocol().setName("one").setMetadata(new byte[] {1, 2}));
        return request;
    }

    static LeaveGroupRequestData leave(String group, String member, int version) {
        var request = new LeaveGroupRequestData().setGroupId(group);
        return version < 3
                ? request.setMemberId(member)
                : request.setMembers(List.of(new MemberIdentity().setMemberId(member)));
    }

    static OffsetCommitRequestData commit(String group, String member, int generation, long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(Samples.TOPIC)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setCommittedOffset(offset)
                                .setCommittedMetadata("a note")))));
    }

    static OffsetFetchRequestData fetch(String group, int version) {
        var partitions = List.of(0, 1);
        return version < 8
                ? new OffsetFetchRequestData()
                        .setGroupId(group)
                        .setTopics(List.of(new OffsetFetchRequestTopic()
                                .setName(Samples.TOPIC)
                                .setPartitionIndexes(partitions)))
                : new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestGroup()
                                .setGroupId(group)
                                .setTopics(List.of(new OffsetFetchRequestTopics()
                                        .setName(Samples.TOPIC)
                                        .setPartitionIndexes(partitions)))));
    }
}
