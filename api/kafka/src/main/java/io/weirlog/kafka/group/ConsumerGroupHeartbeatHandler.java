package io.weirlog.kafka.group;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.MemberMetadata;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.kafka.share.ConsumerGroups;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;

/// Serves the members of groups whose coordinator assigns the partitions (KIP-848). The coordinator treats them like
/// gRPC members, so one group can have both.
public final class ConsumerGroupHeartbeatHandler
        extends GroupHandler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> {
    private static final int JOINS = 0;
    private static final int LEAVES = -1;
    /// The member epoch with which a static member leaves temporarily.
    private static final int PAUSES = -2;

    private final ConsumerMembers members;
    private final ConsumerGroups consumerGroups;
    private final MemberConnections connections;

    private record Answered(GroupReply.Membership member, boolean withAssignment) {}

    public ConsumerGroupHeartbeatHandler(
            ServedBroker broker,
            ConsumerMembers members,
            ConsumerGroups consumerGroups,
            MemberConnections connections) {
        super(broker, ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, 1, (data, _) -> new ConsumerGroupHeartbeatResponse(data));
        requires(Operation.READ, ResourceType.GROUP, ConsumerGroupHeartbeatRequestData::groupId);
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
        this.members = members;
        this.consumerGroups = consumerGroups;
        this.connections = connections;
    }

    @Override
    protected CompletableFuture<Reply> authorize(ConsumerGroupHeartbeatRequestData request, RequestContext context) {
        var authorizer = context.authorizer();
        if (request.subscribedTopicNames() != null) {
            request.subscribedTopicNames()
                    .forEach(topic -> authorizer.require(Operation.DESCRIBE, ResourceType.TOPIC, topic));
        }
        return handle(request, context);
    }

    /// Authorizes the assigned topics, because the ACLs may have changed since the member last sent its subscription.
    @Override
    public void filterResponse(
            ConsumerGroupHeartbeatResponseData response,
            ConsumerGroupHeartbeatRequestData request,
            RequestAuthorizer authorizer) {
        Optional.ofNullable(response.assignment()).stream()
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .flatMap(assigned -> partitions.name(assigned.topicId(), "").stream())
                .forEach(topic -> authorizer.require(Operation.DESCRIBE, ResourceType.TOPIC, topic));
    }

    @Override
    protected CompletableFuture<Reply> handle(ConsumerGroupHeartbeatRequestData request, RequestContext context) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(asked -> answer(asked, context))
                .exceptionally(failure -> {
                    var error = GroupErrors.of(failure, Errors.FENCED_MEMBER_EPOCH);
                    return new ConsumerGroupHeartbeatResponseData()
                            .setErrorCode(Errors.forException(error).code())
                            .setErrorMessage(error.getMessage());
                })
                .thenApply(Reply::of);
    }

    private CompletableFuture<ConsumerGroupHeartbeatResponseData> answer(
            ConsumerGroupHeartbeatRequestData request, RequestContext context) {
        if (request.memberEpoch() == JOINS) {
            return join(request, context);
        }
        var group = new GroupId(request.groupId());
        var member = new MemberId(request.memberId());
        return known(group, member, request).thenCompose(known -> switch (request.memberEpoch()) {
            case LEAVES -> leave(group, member, known.epoch());
            case PAUSES -> pause(group, member, known);
            default ->
                configured(
                        group,
                        ConsumerOptions.changed(known.metadata(), request),
                        context,
                        metadata -> stay(group, member, known, metadata, request, context));
        });
    }

    private CompletableFuture<ConsumerGroupHeartbeatResponseData> join(
            ConsumerGroupHeartbeatRequestData request, RequestContext context) {
        var owned = request.topicPartitions();
        if (owned != null && !owned.isEmpty()) {
            throw Errors.INVALID_REQUEST.exception("a joining member cannot own partitions");
        }
        var group = new GroupId(request.groupId());
        var member =
                new MemberId(request.memberId().isEmpty() ? UUID.randomUUID().toString() : request.memberId());
        return configured(
                group,
                ConsumerOptions.first(request, context.client()),
                context,
                metadata -> groups.from(context)
                        .checking(consumerGroups)
                        .ask(new GroupRequest.Join(group, member, metadata))
                        .thenApply(reply -> {
                            var joined = (GroupReply.Membership) reply;
                            members.joined(group, member, ConsumerMember.joined(metadata, joined));
                            return new Answered(joined, true);
                        }));
    }

    /// Makes a call with the member's host, the visible matches of its pattern and the group's configured timeouts.
    private CompletableFuture<ConsumerGroupHeartbeatResponseData> configured(
            GroupId group,
            MemberMetadata sent,
            RequestContext context,
            Function<MemberMetadata, CompletableFuture<Answered>> call) {
        var metadata = sent.kafka().isEmpty() ? sent.with(ConsumerOptions.details(context.client())) : sent;
        return consumerGroups
                .timeouts(group.value(), metadata.sessionMillis())
                .thenComposeAsync(
                        timeouts -> {
                            var narrowed = metadata.with(members.visibleMatches.narrow(
                                    metadata.subscription(), topics.image(), context.authorizer()));
                            var timed = timeouts.map(set -> narrowed.withSessionMillis(set.sessionMillis()));
                            return call.apply(timed.orElse(narrowed)).thenApply(answered -> {
                                var member = answered.member();
                                int millis = heartbeatMillis(member, timeouts);
                                connections.heard(group, member.member(), OptionalInt.of(millis), context);
                                return response(member, answered.withAssignment())
                                        .setHeartbeatIntervalMs(millis);
                            });
                        },
                        broker.dependencies().executor());
    }

    /// These members learn of a change only by their next heartbeat, so the interval decides how fast partitions move.
    private int heartbeatMillis(GroupReply.Membership member, Optional<ConsumerGroups.Timeouts> timeouts) {
        int millis = timeouts.map(ConsumerGroups.Timeouts::heartbeatMillis).orElse(member.heartbeatMillis());
        if (timeouts.filter(ConsumerGroups.Timeouts::setsHeartbeat).isPresent()) {
            return millis;
        }
        millis = (int) Math.min(millis, members.briskHeartbeatMillis());
        return Math.min(millis, member.movingHeartbeatMillis().orElse(millis));
    }

    /// The member as this broker knows it, or as the group describes it if the coordinator has just moved here.
    private CompletableFuture<ConsumerMember> known(
            GroupId group, MemberId member, ConsumerGroupHeartbeatRequestData request) {
        var known = members.findIn(request.memberEpoch(), group, member);
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        var instance = Optional.ofNullable(request.instanceId()).map(InstanceId::new);
        return groups.ask(new GroupRequest.DescribeGroup(group)).handle((reply, failure) -> {
            if (failure != null && !(GroupErrors.of(failure) instanceof GroupIdNotFoundException)) {
                throw GroupErrors.of(failure);
            }
            var all = failure == null
                    ? ((GroupReply.Described) reply).group().members()
                    : List.<GroupReply.MemberDescription>of();
            return all.stream()
                    .filter(one -> one.member().equals(member))
                    .findFirst()
                    .map(described -> rebuilt(group, described, request))
                    .orElseThrow(() -> unknownMember(all, instance));
        });
    }

    /// Asks a member whose partitions are moving to report them. It may never have taken those that it must release,
    /// and would then see no change to report. Only `NOT_COORDINATOR` makes all clients send a full heartbeat. The
    /// member is cached first, so that it is refused only once.
    private ConsumerMember rebuilt(
            GroupId group, GroupReply.MemberDescription described, ConsumerGroupHeartbeatRequestData request) {
        int epoch = request.memberEpoch();
        var known = ConsumerMember.of(described, epoch);
        var mustRelease = !described.current().revoking().isEmpty();
        var isMoving = epoch < known.epoch() || (epoch == known.epoch() && mustRelease);
        if (isMoving && epoch > JOINS && request.topicPartitions() == null) {
            members.answered(group, described.member(), known);
            throw Errors.NOT_COORDINATOR.exception("the coordinator is new to this member: send a full heartbeat");
        }
        return known;
    }

    /// Returns the error that makes an unknown member rejoin. A replaced static member is fenced instead, because two
    /// processes with the same instance id would otherwise fence each other for ever.
    private static RuntimeException unknownMember(
            Collection<GroupReply.MemberDescription> members, Optional<InstanceId> instance) {
        var isReplaced = instance.isPresent()
                && members.stream().anyMatch(one -> one.metadata().instance().equals(instance));
        return isReplaced
                ? Errors.FENCED_INSTANCE_ID.exception("another process has joined under the same instance id")
                : Errors.UNKNOWN_MEMBER_ID.exception("the group has no such member: join again");
    }

    private CompletableFuture<Answered> stay(
            GroupId group,
            MemberId member,
            ConsumerMember known,
            MemberMetadata metadata,
            ConsumerGroupHeartbeatRequestData request,
            RequestContext context) {
        var epoch = request.memberEpoch();
        if (epoch < 0) {
            throw Errors.INVALID_REQUEST.exception("there is no member epoch " + epoch);
        }

        var held = known.held(
                epoch, Optional.ofNullable(request.topicPartitions()).map(ConsumerGroupHeartbeatHandler::partitions));
        var heartbeat = new GroupRequest.Heartbeat(
                group,
                member,
                epoch,
                metadata.instance(),
                Optional.of(metadata).filter(now -> !now.equals(known.metadata())),
                held,
                0);
        return groups.from(context).ask(heartbeat).thenApply(reply -> {
            var now = (GroupReply.Membership) reply;
            members.answered(group, member, known.after(metadata, epoch, held, now));
            // Resend the assignment with a repeated subscription: a response may have been lost.
            return new Answered(now, now.epoch() != epoch || request.subscribedTopicNames() != null);
        });
    }

    private static NavigableSet<TopicPartition> partitions(
            List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned) {
        var all = new TreeSet<TopicPartition>();
        for (var topic : owned) {
            var id = ClusterView.id(topic.topicId());
            topic.partitions().stream()
                    .filter(number -> number >= 0)
                    .forEach(number -> all.add(new TopicPartition(id, number)));
        }
        return all;
    }

    private static ConsumerGroupHeartbeatResponseData response(GroupReply.Membership member, boolean withAssignment) {
        var answer = new ConsumerGroupHeartbeatResponseData()
                .setMemberId(member.member().value())
                .setMemberEpoch(member.epoch());
        return withAssignment ? answer.setAssignment(assignment(member.assigned())) : answer;
    }

    private static Assignment assignment(Collection<TopicPartition> partitions) {
        var byTopic = new TreeMap<TopicId, TopicPartitions>();
        partitions.forEach(id -> byTopic.computeIfAbsent(
                        id.topicId(), topic -> new TopicPartitions().setTopicId(ClusterView.uuid(topic)))
                .partitions()
                .add(id.partition()));
        return new Assignment().setTopicPartitions(List.copyOf(byTopic.values()));
    }

    private CompletableFuture<ConsumerGroupHeartbeatResponseData> leave(GroupId group, MemberId member, int epoch) {
        return groups.ask(new GroupRequest.Leave(group, member, epoch)).thenApply(_ -> {
            members.left(group, member);
            return gone(member, LEAVES);
        });
    }

    /// The member holds no partitions any more, which acknowledges pending revocations. Its assignment is kept for the
    /// next process until the session times out.
    private CompletableFuture<ConsumerGroupHeartbeatResponseData> pause(
            GroupId group, MemberId member, ConsumerMember known) {
        var last = new GroupRequest.Heartbeat(
                group,
                member,
                known.epoch(),
                known.metadata().instance(),
                Optional.of(known.metadata().released()),
                new TreeSet<>(),
                0);
        return groups.ask(last).thenApply(_ -> {
            members.left(group, member);
            return gone(member, PAUSES);
        });
    }

    private static ConsumerGroupHeartbeatResponseData gone(MemberId member, int epoch) {
        return new ConsumerGroupHeartbeatResponseData()
                .setMemberId(member.value())
                .setMemberEpoch(epoch);
    }
}
