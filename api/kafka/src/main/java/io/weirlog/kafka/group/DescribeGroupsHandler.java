package io.weirlog.kafka.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupReply.GroupDescription;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.utils.Utils;

/// Describes classic groups. KIP-848 groups are shown as classic too, because older tools know no other API.
public final class DescribeGroupsHandler extends GroupHandler<DescribeGroupsRequestData, DescribeGroupsResponseData> {
    /// From this version on the answer has an error for an unknown group. Before, it is a group in the state Dead.
    private static final int NOT_FOUND_SINCE = 6;

    public DescribeGroupsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_GROUPS, 0, 6, (data, _) -> new DescribeGroupsResponse(data));
        requiresForEach(
                Operation.DESCRIBE,
                ResourceType.GROUP,
                DescribeGroupsRequestData::groups,
                group -> group,
                DescribeGroupsResponseData::groups,
                (group, error) -> new DescribedGroup().setGroupId(group).setErrorCode(error));
        reportsOperations();
    }

    @Override
    public void filterResponse(
            DescribeGroupsResponseData response, DescribeGroupsRequestData request, RequestAuthorizer authorizer) {
        for (var group : response.groups()) {
            MemberTopics.hide(group, authorizer);
            if (request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                group.setAuthorizedOperations(authorizer.operations(ResourceType.GROUP, group.groupId()));
            }
        }
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeGroupsRequestData request, RequestContext context) {
        var found = request.groups().stream()
                .map(group -> describe(group, context.version()))
                .toList();
        return Reply.whenAll(found, new DescribeGroupsResponseData()::setGroups);
    }

    private CompletableFuture<DescribedGroup> describe(String group, short version) {
        return groups.ask(new GroupRequest.DescribeGroup(new GroupId(group)))
                .handle((reply, failure) -> (failure == null
                                ? described(((GroupReply.Described) reply).group())
                                : undescribed(KafkaErrors.ofGroup(group, GroupErrors.of(failure)), version))
                        .setGroupId(group));
    }

    private static DescribedGroup undescribed(ApiException failure, short version) {
        if (version >= NOT_FOUND_SINCE) {
            return new DescribedGroup()
                    .setGroupState(failure instanceof GroupIdNotFoundException ? GroupState.DEAD.toString() : "")
                    .setErrorCode(Errors.forException(failure).code())
                    .setErrorMessage(failure.getMessage());
        }
        return failure instanceof GroupIdNotFoundException
                ? new DescribedGroup().setGroupState(GroupState.DEAD.toString())
                : new DescribedGroup().setErrorCode(Errors.forException(failure).code());
    }

    private DescribedGroup described(GroupDescription group) {
        var summary = group.summary();
        var state = GroupMapping.state(summary);
        var described = new DescribedGroup().setProtocolType(GroupMapping.protocolType(summary));
        if (!GroupMapping.hasConsumers(summary)) {
            return described
                    .setGroupState(state.toString())
                    .setProtocolData(summary.classic()
                            .map(ClassicReply.Summary::protocol)
                            .orElse(""))
                    .setMembers(group.classicMembers().stream()
                            .map(DescribeGroupsHandler::member)
                            .toList());
        }
        var image = topics.image();
        return described
                .setGroupState((state == GroupState.RECONCILING ? GroupState.COMPLETING_REBALANCE : state).toString())
                .setProtocolData(GroupMapping.assignor(group.meta().assignor()))
                .setMembers(group.members().stream()
                        .map(member -> member(member, image))
                        .toList());
    }

    private static DescribedGroupMember member(ClassicReply.MemberDescription member) {
        var metadata = member.metadata();
        return new DescribedGroupMember()
                .setMemberId(member.member().value())
                .setGroupInstanceId(metadata.instance().map(InstanceId::value).orElse(null))
                .setClientId(metadata.clientId())
                .setClientHost(GroupMapping.host(metadata.clientHost()))
                .setMemberMetadata(member.protocolMetadata().toArray())
                .setMemberAssignment(member.assignment().toArray());
    }

    private static DescribedGroupMember member(GroupReply.MemberDescription member, MetadataImage image) {
        var metadata = member.metadata();
        var subscription = new Subscription(metadata.subscription().topics());
        var assignment = new Assignment(named(member.current().assigned().keySet(), image));
        return new DescribedGroupMember()
                .setMemberId(member.member().value())
                .setGroupInstanceId(metadata.instance().map(InstanceId::value).orElse(null))
                .setClientId(metadata.clientId())
                .setClientHost(GroupMapping.host(metadata))
                .setMemberMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(subscription)))
                .setMemberAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(assignment)));
    }

    private static List<org.apache.kafka.common.TopicPartition> named(
            Collection<TopicPartition> partitions, MetadataImage image) {
        return partitions.stream()
                .flatMap(id -> image.topic(id.topicId()).stream()
                        .map(topic -> new org.apache.kafka.common.TopicPartition(topic.name(), id.partition())))
                .toList();
    }
}
