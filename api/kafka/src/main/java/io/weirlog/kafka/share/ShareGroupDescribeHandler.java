package io.weirlog.kafka.share;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;

/// Describes share groups with their members.
public final class ShareGroupDescribeHandler
        extends BrokerHandler<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData> {
    private final ShareGroups groups;

    public ShareGroupDescribeHandler(ServedBroker broker, ShareGroups groups) {
        super(broker, ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1, (data, _) -> new ShareGroupDescribeResponse(data));
        requiresForEach(
                Operation.DESCRIBE,
                ResourceType.GROUP,
                ShareGroupDescribeRequestData::groupIds,
                group -> group,
                ShareGroupDescribeResponseData::groups,
                ShareGroupDescribeHandler::refused);
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
        this.groups = groups;
    }

    private static DescribedGroup refused(String group, short error) {
        return new DescribedGroup().setGroupId(group).setErrorCode(error);
    }

    @Override
    protected CompletableFuture<Reply> handle(ShareGroupDescribeRequestData request, RequestContext context) {
        var response = new ShareGroupDescribeResponseData();
        var authorizer = context.authorizer();
        for (var group : new LinkedHashSet<>(request.groupIds())) {
            try {
                var described = describe(group, context);
                if (request.includeAuthorizedOperations()) {
                    described.setAuthorizedOperations(authorizer.operations(ResourceType.GROUP, group));
                }
                response.groups().add(described);
            } catch (ApiException e) {
                response.groups()
                        .add(refused(group, Errors.forException(e).code()).setErrorMessage(e.getMessage()));
            }
        }
        return Reply.now(response);
    }

    private DescribedGroup describe(String group, RequestContext context) {
        groups.requireCoordinator(group, context);
        var view = groups.require(group);
        var members = groups.members().of(group);
        members.stream()
                .flatMap(member -> member.profile().topics().stream())
                .distinct()
                .forEach(topic -> context.authorizer().require(Operation.DESCRIBE, ResourceType.TOPIC, topic));
        int epoch = groups.members().epoch(group);
        var numbers = new HashMap<Integer, List<Integer>>();
        return new DescribedGroup()
                .setGroupId(group)
                .setGroupState(groups.state(group, view.hasWorkers()).toString())
                .setGroupEpoch(epoch)
                .setAssignmentEpoch(epoch)
                .setAssignorName("simple")
                .setMembers(
                        members.stream().map(member -> member(member, numbers)).toList());
    }

    /// @param numbers the lists of partitions by their length, which all members share
    private Member member(ShareMembers.Member member, Map<Integer, List<Integer>> numbers) {
        var profile = member.profile();
        var described = new Member()
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .setRackId(profile.rack().orElse(null))
                .setClientId(profile.clientId())
                .setClientHost(profile.host())
                .setSubscribedTopicNames(profile.topics());
        var assigned = described.assignment().topicPartitions();
        member.assignment().forEach((id, count) -> {
            var all = numbers.computeIfAbsent(
                    count, _ -> IntStream.range(0, count).boxed().toList());
            topics.image()
                    .topic(id)
                    .ifPresent(topic -> assigned.add(new TopicPartitions()
                            .setTopicId(ClusterView.uuid(id))
                            .setTopicName(topic.name())
                            .setPartitions(all)));
        });
        return described;
    }
}
