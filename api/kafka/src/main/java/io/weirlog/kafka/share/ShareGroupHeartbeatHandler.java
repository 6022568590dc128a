package io.weirlog.kafka.share;

import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.request.ClientIdentity;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;

/// Keeps the members of share groups. The first member creates the queue, and subscriptions add their topics to it.
public final class ShareGroupHeartbeatHandler
        extends BrokerHandler<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> {
    private static final int JOINS = 0;
    private static final int LEAVES = -1;

    private final ShareGroups groups;

    public ShareGroupHeartbeatHandler(ServedBroker broker, ShareGroups groups) {
        super(broker, ApiKeys.SHARE_GROUP_HEARTBEAT, 1, 1, (data, _) -> new ShareGroupHeartbeatResponse(data));
        requires(Operation.READ, ResourceType.GROUP, ShareGroupHeartbeatRequestData::groupId);
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
        this.groups = groups;
    }

    @Override
    protected CompletableFuture<Reply> handle(ShareGroupHeartbeatRequestData request, RequestContext context) {
        try {
            validate(request);
            groups.requireCoordinator(request.groupId(), context);
            if (request.memberEpoch() != LEAVES) {
                return Reply.now(stay(request, context));
            }
            groups.members().leave(request.groupId(), request.memberId());
            return Reply.now(new ShareGroupHeartbeatResponseData()
                    .setMemberId(request.memberId())
                    .setMemberEpoch(LEAVES));
        } catch (ApiException e) {
            return Reply.now(new ShareGroupHeartbeatResponseData()
                    .setErrorCode(Errors.forException(e).code())
                    .setErrorMessage(e.getMessage()));
        }
    }

    private static void validate(ShareGroupHeartbeatRequestData request) {
        ShareMembers.validId(request.memberId());
        if (request.groupId().isBlank() || "".equals(request.rackId())) {
            throw Errors.INVALID_REQUEST.exception("the group id and the rack must not be empty");
        }
        if (request.memberEpoch() < LEAVES) {
            throw Errors.INVALID_REQUEST.exception("there is no member epoch " + request.memberEpoch());
        }
        int count = request.subscribedTopicNames() == null
                ? 0
                : request.subscribedTopicNames().size();
        if (count > QueueLimits.TOPICS_MAX || (count == 0 && request.memberEpoch() == JOINS)) {
            throw Errors.INVALID_REQUEST.exception(
                    "a member subscribes to 1 to " + QueueLimits.TOPICS_MAX + " topics, not " + count);
        }
    }

    private ShareGroupHeartbeatResponseData stay(ShareGroupHeartbeatRequestData request, RequestContext context) {
        var group = request.groupId();
        var joins = request.memberEpoch() == JOINS;
        var profile = profile(request, context.client());
        var authorizer = context.authorizer();
        profile.topics().forEach(topic -> authorizer.require(Operation.DESCRIBE, ResourceType.TOPIC, topic));
        if (request.subscribedTopicNames() != null) {
            topics.onceKnown(profile.topics().stream()
                            .map(BrokerHandler::topicRef)
                            .toList())
                    .join();
        }
        var image = topics.image();
        var existing = profile.topics().stream()
                .flatMap(name -> image.topic(name).stream())
                .toList();
        // A topic that the member may not read is still assigned, so that its fetch reports the denial.
        var readable = existing.stream()
                .map(TopicImage::name)
                .filter(name -> authorizer.permits(Operation.READ, ResourceType.TOPIC, name))
                .toList();
        var view = joins ? QueueView.MISSING : ShareErrors.await(groups.queues().recent(group));
        if (!view.isGroup() || !readable.stream().allMatch(view::reads)) {
            view = groups.queues().attach(group, readable, context);
        }
        var assignment = existing.stream()
                .collect(Collectors.toUnmodifiableMap(
                        TopicImage::id, topic -> topic.partitions().size()));
        var member = groups.members()
                .put(
                        group,
                        request.memberId(),
                        profile,
                        assignment,
                        GroupConfigKey.SESSION_TIMEOUT.number(view.settings()));
        var response = new ShareGroupHeartbeatResponseData()
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .setHeartbeatIntervalMs(GroupConfigKey.HEARTBEAT_INTERVAL.number(view.settings()));
        // Resend the assignment if the member repeats its subscription, because it may have missed a response.
        return member.epoch() != request.memberEpoch() || request.subscribedTopicNames() != null
                ? response.setAssignment(assignment(member))
                : response;
    }

    /// A heartbeat leaves out unchanged fields.
    private ShareMembers.Profile profile(ShareGroupHeartbeatRequestData request, ClientIdentity client) {
        var known = request.memberEpoch() == JOINS
                ? Optional.<ShareMembers.Profile>empty()
                : Optional.of(groups.members()
                        .heard(request.groupId(), request.memberId(), request.memberEpoch())
                        .profile());
        var names = request.subscribedTopicNames();
        return new ShareMembers.Profile(
                client.principalName(),
                client.clientId(),
                "/" + client.peerHost(),
                Optional.ofNullable(request.rackId()).or(() -> known.flatMap(ShareMembers.Profile::rack)),
                names == null
                        ? known.orElseThrow().topics()
                        : names.stream().distinct().toList());
    }

    private static Assignment assignment(ShareMembers.Member member) {
        var assignment = new Assignment();
        member.assignment()
                .forEach((topic, count) -> assignment
                        .topicPartitions()
                        .add(new TopicPartitions()
                                .setTopicId(ClusterView.uuid(topic))
                                .setPartitions(IntStream.range(0, count).boxed().toList())));
        return assignment;
    }
}
