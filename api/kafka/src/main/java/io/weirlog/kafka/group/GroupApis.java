package io.weirlog.kafka.group;

import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.security.Authorizer;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// The rows of `ServedApis` about groups.
public final class GroupApis {
    private GroupApis() {}

    public static List<ServedApi<?>> rows(ServedBroker broker, PartitionLookup partitions, Authorizer guard) {
        var topics = broker.topics();
        var groups =
                new GroupCalls(broker.entries().groups(), topics, broker.means().executor());
        var consumers = new ConsumerMembers();
        var classic = new ClassicRequests(groups);
        var heartbeats = new ConsumerGroupHeartbeatHandler(groups, consumers);
        var commits = new OffsetCommitHandler(topics, partitions, groups, consumers);
        var offsets = new OffsetFetchHandler(topics, partitions, groups);
        var listings = new GroupListings(groups);
        var classicDescriptions = new DescribeGroupsHandler(topics, groups);
        var consumerDescriptions = new ConsumerGroupDescribeHandler(topics, groups);
        var changes = new GroupChanges(guard, new TopicNaming(topics));
        return List.of(
                ServedApi.of(
                        ApiKeys.OFFSET_COMMIT, 2, 10, OffsetCommitRequestData.class, changes.ofResets(commits::commit)),
                ServedApi.of(ApiKeys.OFFSET_FETCH, 1, 10, OffsetFetchRequestData.class, offsets::fetch),
                ServedApi.of(ApiKeys.JOIN_GROUP, 0, 9, JoinGroupRequestData.class, classic::join),
                ServedApi.of(ApiKeys.HEARTBEAT, 0, 4, HeartbeatRequestData.class, classic::heartbeat),
                ServedApi.of(ApiKeys.LEAVE_GROUP, 0, 5, LeaveGroupRequestData.class, classic::leave),
                ServedApi.of(ApiKeys.SYNC_GROUP, 0, 5, SyncGroupRequestData.class, classic::sync),
                ServedApi.of(
                        ApiKeys.DESCRIBE_GROUPS, 0, 6, DescribeGroupsRequestData.class, classicDescriptions::describe),
                ServedApi.of(ApiKeys.LIST_GROUPS, 0, 5, ListGroupsRequestData.class, listings::list),
                ServedApi.of(
                        ApiKeys.DELETE_GROUPS, 0, 2, DeleteGroupsRequestData.class, changes.ofGroups(listings::delete)),
                ServedApi.of(
                        ApiKeys.OFFSET_DELETE, 0, 0, OffsetDeleteRequestData.class, changes.ofOffsets(offsets::delete)),
                ServedApi.of(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        0,
                        1,
                        ConsumerGroupHeartbeatRequestData.class,
                        heartbeats::heartbeat),
                ServedApi.of(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        0,
                        1,
                        ConsumerGroupDescribeRequestData.class,
                        consumerDescriptions::describe));
    }
}
