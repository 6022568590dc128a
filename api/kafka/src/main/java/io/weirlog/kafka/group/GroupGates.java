package io.weirlog.kafka.group;

import static io.weirlog.metadata.access.Operation.DELETE;
import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.READ;
import static io.weirlog.metadata.access.ResourceType.GROUP;
import static io.weirlog.metadata.access.ResourceType.TOPIC;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ItemGate;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.auth.RequestAuthorizer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// The gates of APIs about groups. Those that read committed offsets have [OffsetFetchGate].
public final class GroupGates {
    private GroupGates() {}

    /// For members of a group.
    public static <Q extends ApiMessage> Gate<Q> member(Function<Q, String> group) {
        return (request, asker, serve) -> {
            asker.demand(READ, GROUP, group.apply(request));
            return serve.apply(request);
        };
    }

    public static Gate<ConsumerGroupHeartbeatRequestData> heartbeat(TopicNaming naming) {
        return (request, asker, serve) -> {
            asker.demand(READ, GROUP, request.groupId());
            var topics = Optional.ofNullable(request.subscribedTopicNames()).orElseGet(List::of);
            topics.forEach(topic -> asker.demand(DESCRIBE, TOPIC, topic));
            // The coordinator looks for the topics itself. Empty: the member has no pattern any more.
            Optional.ofNullable(request.subscribedTopicRegex())
                    .filter(pattern -> !pattern.isEmpty())
                    .ifPresent(asker::demandAllOf);
            return serve.apply(request)
                    .thenApply(reply -> reply.changed(
                            ConsumerGroupHeartbeatResponseData.class, answer -> demandAssigned(answer, naming, asker)));
        };
    }

    /// A member sends its subscription only when that changes, and the rules may have changed since.
    private static void demandAssigned(
            ConsumerGroupHeartbeatResponseData answer, TopicNaming naming, RequestAuthorizer asker) {
        Optional.ofNullable(answer.assignment()).stream()
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .flatMap(assigned -> naming.name(assigned.topicId(), "").stream())
                .forEach(topic -> asker.demand(DESCRIBE, TOPIC, topic));
    }

    public static Gate<OffsetCommitRequestData> commit(TopicNaming topics) {
        var each = new ItemGate<>(
                OffsetCommitRequestData::duplicate,
                OffsetCommitRequestData::topics,
                (topic, asker) -> topics.refusal(asker, READ, topic.topicId(), topic.name()),
                OffsetCommitResponseData.class,
                (topic, error) -> new OffsetCommitResponseData.OffsetCommitResponseTopic()
                        .setTopicId(topic.topicId())
                        .setName(topic.name())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new OffsetCommitResponseData.OffsetCommitResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error))
                                .toList()),
                (answer, refused) -> answer.setTopics(ItemGate.joined(answer.topics(), refused)));
        return (request, asker, serve) -> {
            asker.demand(READ, GROUP, request.groupId());
            var ids = request.topics().stream()
                    .map(OffsetCommitRequestData.OffsetCommitRequestTopic::topicId)
                    .toList();
            return topics.onceKnown(ids).thenCompose(_ -> each.pass(request, asker, serve));
        };
    }

    public static Gate<OffsetDeleteRequestData> deleteOffsets() {
        var each = new ItemGate<>(
                OffsetDeleteRequestData::duplicate,
                OffsetDeleteRequestData::topics,
                (topic, asker) -> asker.refusal(READ, TOPIC, topic.name()),
                OffsetDeleteResponseData.class,
                (topic, error) -> {
                    var told = new OffsetDeleteResponseData.OffsetDeleteResponseTopic().setName(topic.name());
                    topic.partitions()
                            .forEach(partition -> told.partitions()
                                    .add(new OffsetDeleteResponseData.OffsetDeleteResponsePartition()
                                            .setPartitionIndex(partition.partitionIndex())
                                            .setErrorCode(error)));
                    return told;
                },
                (answer, refused) -> answer.topics().addAll(refused));
        return (request, asker, serve) -> {
            asker.demand(DELETE, GROUP, request.groupId());
            return each.pass(request, asker, serve);
        };
    }

    public static Gate<ListGroupsRequestData> list() {
        return (request, asker, serve) -> serve.apply(request)
                .thenApply(reply -> reply.changed(ListGroupsResponseData.class, answer -> {
                    if (!asker.seesCluster()) {
                        answer.setGroups(answer.groups().stream()
                                .filter(group -> asker.sees(GROUP, group.groupId()))
                                .toList());
                    }
                }));
    }

    public static Gate<DeleteGroupsRequestData> delete() {
        return new ItemGate<>(
                DeleteGroupsRequestData::duplicate,
                DeleteGroupsRequestData::groupsNames,
                (group, asker) -> asker.refusal(DELETE, GROUP, group),
                DeleteGroupsResponseData.class,
                (group, error) -> new DeleteGroupsResponseData.DeletableGroupResult()
                        .setGroupId(group)
                        .setErrorCode(error),
                (answer, refused) -> answer.results().addAll(refused));
    }

    public static Gate<DescribeGroupsRequestData> describe() {
        var each = new ItemGate<>(
                DescribeGroupsRequestData::duplicate,
                DescribeGroupsRequestData::groups,
                (group, asker) -> asker.refusal(DESCRIBE, GROUP, group),
                DescribeGroupsResponseData.class,
                (group, error) -> new DescribeGroupsResponseData.DescribedGroup()
                        .setGroupId(group)
                        .setErrorCode(error),
                (answer, refused) -> answer.setGroups(ItemGate.joined(answer.groups(), refused)));
        return (request, asker, serve) -> each.pass(request, asker, serve)
                .thenApply(reply -> reply.changed(DescribeGroupsResponseData.class, answer -> {
                    answer.groups().forEach(group -> MemberTopics.hide(group, asker));
                    if (request.includeAuthorizedOperations()) {
                        answer.groups().stream()
                                .filter(group -> group.errorCode() == Errors.NONE.code())
                                .forEach(group ->
                                        group.setAuthorizedOperations(asker.operations(GROUP, group.groupId())));
                    }
                }));
    }

    public static Gate<ConsumerGroupDescribeRequestData> describeConsumers() {
        var each = new ItemGate<>(
                ConsumerGroupDescribeRequestData::duplicate,
                ConsumerGroupDescribeRequestData::groupIds,
                (group, asker) -> asker.refusal(DESCRIBE, GROUP, group),
                ConsumerGroupDescribeResponseData.class,
                (group, error) -> new DescribedGroup().setGroupId(group).setErrorCode(error),
                (answer, refused) -> answer.setGroups(ItemGate.joined(answer.groups(), refused)));
        return (request, asker, serve) -> each.pass(request, asker, serve)
                .thenApply(reply -> reply.changed(ConsumerGroupDescribeResponseData.class, answer -> {
                    for (var group : answer.groups()) {
                        if (topics(group).anyMatch(topic -> !asker.sees(TOPIC, topic))) {
                            group.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                                    .setErrorMessage("its members have topics that you may not see")
                                    .setMembers(List.of());
                        } else if (request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                            group.setAuthorizedOperations(asker.operations(GROUP, group.groupId()));
                        }
                    }
                }));
    }

    private static Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(TopicPartitions::topicName)
                .distinct();
    }
}
