package io.weirlog.kafka.group;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupReply.GroupDescription;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.kafka.api.ClusterView;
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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;

/// Describes groups whose coordinator assigns the partitions (KIP-848). Their members may also be gRPC clients.
public final class ConsumerGroupDescribeHandler
        extends GroupHandler<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData> {
    private static final byte CLASSIC = 0;
    private static final byte CONSUMER = 1;

    public ConsumerGroupDescribeHandler(ServedBroker broker) {
        super(broker, ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, 1, (data, _) -> new ConsumerGroupDescribeResponse(data));
        requiresForEach(
                Operation.DESCRIBE,
                ResourceType.GROUP,
                ConsumerGroupDescribeRequestData::groupIds,
                group -> group,
                ConsumerGroupDescribeResponseData::groups,
                (group, error) -> new DescribedGroup().setGroupId(group).setErrorCode(error));
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
        reportsOperations();
    }

    @Override
    public void filterResponse(
            ConsumerGroupDescribeResponseData response,
            ConsumerGroupDescribeRequestData request,
            RequestAuthorizer authorizer) {
        for (var group : response.groups()) {
            if (topics(group).anyMatch(topic -> !authorizer.may(Operation.DESCRIBE, ResourceType.TOPIC, topic))) {
                group.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage("its members have topics that you may not see")
                        .setMembers(List.of());
            } else if (request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                group.setAuthorizedOperations(authorizer.operations(ResourceType.GROUP, group.groupId()));
            }
        }
    }

    private static Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(TopicPartitions::topicName)
                .distinct();
    }

    @Override
    protected CompletableFuture<Reply> handle(ConsumerGroupDescribeRequestData request, RequestContext context) {
        var found = request.groupIds().stream().map(this::describe).toList();
        return Reply.whenAll(found, new ConsumerGroupDescribeResponseData()::setGroups);
    }

    private CompletableFuture<DescribedGroup> describe(String group) {
        if (group.isEmpty()) {
            return CompletableFuture.completedFuture(
                    undescribed(Errors.INVALID_GROUP_ID.exception("the group id must not be empty")));
        }
        return groups.ask(new GroupRequest.DescribeGroup(new GroupId(group)))
                .thenApply(reply -> described(((GroupReply.Described) reply).group()))
                .exceptionally(failure -> undescribed(KafkaErrors.ofGroup(group, GroupErrors.of(failure))))
                .thenApply(described -> described.setGroupId(group));
    }

    private static DescribedGroup undescribed(ApiException failure) {
        return new DescribedGroup()
                .setErrorCode(Errors.forException(failure).code())
                .setErrorMessage(failure.getMessage());
    }

    private DescribedGroup described(GroupDescription group) {
        if (GroupMapping.type(group.summary()) != GroupType.CONSUMER) {
            // Clients then send DescribeGroups.
            throw Errors.GROUP_ID_NOT_FOUND.exception("the group has no members whose coordinator assigns");
        }
        var image = topics.image();
        // A member's epoch also rises on its way to the target, but in Kafka none is ahead of the group's.
        int epoch = group.members().stream()
                .mapToInt(member -> member.current().epoch())
                .reduce(group.meta().epoch(), Math::max);
        return new DescribedGroup()
                .setGroupState(GroupMapping.state(group.summary()).toString())
                .setGroupEpoch(epoch)
                .setAssignmentEpoch(epoch)
                .setAssignorName(GroupMapping.assignor(group.meta().assignor()))
                .setMembers(group.members().stream()
                        .map(member -> member(member, image))
                        .toList());
    }

    private static Member member(GroupReply.MemberDescription member, MetadataImage image) {
        var metadata = member.metadata();
        return new Member()
                .setMemberId(member.member().value())
                .setInstanceId(metadata.instance().map(InstanceId::value).orElse(null))
                .setRackId(metadata.rack().isEmpty() ? null : metadata.rack())
                .setMemberEpoch(member.current().epoch())
                .setClientId(metadata.clientId())
                .setClientHost(GroupMapping.host(metadata))
                .setSubscribedTopicNames(metadata.subscription().topics())
                .setSubscribedTopicRegex(metadata.subscription().pattern().orElse(""))
                .setAssignment(assignment(member.current().assigned().keySet(), image))
                .setTargetAssignment(assignment(member.target(), image))
                .setMemberType(metadata.isClassic() ? CLASSIC : CONSUMER);
    }

    private static Assignment assignment(Collection<TopicPartition> partitions, MetadataImage image) {
        var byTopic = new TreeMap<TopicId, TopicPartitions>();
        partitions.forEach(id -> image.topic(id.topicId())
                .ifPresent(topic -> byTopic.computeIfAbsent(
                                topic.id(),
                                found -> new TopicPartitions()
                                        .setTopicId(ClusterView.uuid(found))
                                        .setTopicName(topic.name()))
                        .partitions()
                        .add(id.partition())));
        return new Assignment().setTopicPartitions(List.copyOf(byTopic.values()));
    }
}
