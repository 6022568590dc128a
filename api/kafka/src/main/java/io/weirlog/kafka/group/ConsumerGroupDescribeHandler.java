package io.weirlog.kafka.group;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.AssignorKind;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupReply.GroupDescription;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.partition.TopicLookup;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;

/// Describes groups whose coordinator assigns the partitions (KIP-848). Their members may also be gRPC clients.
final class ConsumerGroupDescribeHandler {
    private static final byte CONSUMER = 1;

    private final TopicLookup topics;
    private final GroupCalls groups;

    ConsumerGroupDescribeHandler(TopicLookup topics, GroupCalls groups) {
        this.topics = topics;
        this.groups = groups;
    }

    CompletableFuture<Reply> describe(ConsumerGroupDescribeRequestData request, RequestContext context) {
        var found = request.groupIds().stream().map(this::describe).toList();
        return CompletableFuture.allOf(found.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> Reply.of(new ConsumerGroupDescribeResponseData()
                        .setGroups(found.stream().map(CompletableFuture::join).toList())));
    }

    private CompletableFuture<DescribedGroup> describe(String group) {
        if (group.isEmpty()) {
            return CompletableFuture.completedFuture(
                    undescribed(Errors.INVALID_GROUP_ID.exception("the group id must not be empty")));
        }
        return groups.ask(new GroupRequest.DescribeGroup(new GroupId(group)))
                .thenApply(reply -> described(((GroupReply.Described) reply).group()))
                .exceptionally(failure -> undescribed(GroupErrors.of(failure)))
                .thenApply(described -> described.setGroupId(group));
    }

    private static DescribedGroup undescribed(ApiException failure) {
        return new DescribedGroup()
                .setErrorCode(Errors.forException(failure).code())
                .setErrorMessage(failure.getMessage());
    }

    private DescribedGroup described(GroupDescription group) {
        if (!GroupListings.hasConsumers(group.summary())) {
            // Clients then send DescribeGroups.
            throw Errors.GROUP_ID_NOT_FOUND.exception("the group has no members whose coordinator assigns");
        }
        var image = topics.image();
        var epoch = group.meta().epoch();
        return new DescribedGroup()
                .setGroupState(GroupListings.state(group.summary()).toString())
                .setGroupEpoch(epoch)
                .setAssignmentEpoch(epoch)
                .setAssignorName(assignor(group.meta().assignor()))
                .setMembers(group.members().stream()
                        .map(member -> member(member, image))
                        .toList());
    }

    private static Member member(GroupReply.MemberDescription member, MetadataImage image) {
        var terms = member.terms();
        return new Member()
                .setMemberId(member.member().value())
                .setInstanceId(terms.instance().map(InstanceId::value).orElse(null))
                .setRackId(terms.rack().isEmpty() ? null : terms.rack())
                .setMemberEpoch(member.current().epoch())
                .setClientId(terms.clientId())
                .setSubscribedTopicNames(terms.subscription().topics())
                .setSubscribedTopicRegex(terms.subscription().pattern().orElse(null))
                .setAssignment(assignment(member.current().assigned().keySet(), image))
                .setTargetAssignment(assignment(member.target(), image))
                .setMemberType(CONSUMER);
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

    /// Kafka's name. Its uniform assignor is sticky too.
    static String assignor(AssignorKind kind) {
        return switch (kind) {
            case STICKY, UNIFORM -> "uniform";
            case RANGE -> "range";
        };
    }
}
