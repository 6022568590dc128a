package io.weirlog.kafka.group;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicMetadata;
import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.OpaqueBytes;
import io.weirlog.kafka.api.BoundedReader;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.share.ConsumerGroups;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.request.ClientIdentity;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupResponse;

/// Adds a member to a classic group, in which one member assigns the partitions. The response waits for the rebalance.
public final class JoinGroupHandler extends GroupHandler<JoinGroupRequestData, JoinGroupResponseData> {
    /// From this version on clients join a second time, with the member id from the first answer (KIP-394).
    private static final int CONFIRMS_SINCE = 4;
    /// From this version on the answer can say that the leader need not assign (KIP-814).
    private static final int SKIPS_SINCE = 9;

    private final ConsumerGroups consumerGroups;
    private final MemberConnections connections;

    public JoinGroupHandler(ServedBroker broker, ConsumerGroups consumerGroups, MemberConnections connections) {
        super(broker, ApiKeys.JOIN_GROUP, 0, 9, JoinGroupResponse::new);
        requires(Operation.READ, ResourceType.GROUP, JoinGroupRequestData::groupId);
        this.consumerGroups = consumerGroups;
        this.connections = connections;
    }

    @Override
    protected CompletableFuture<Reply> handle(JoinGroupRequestData request, RequestContext context) {
        var options = options(request, context.client());
        var hasId = !request.memberId().isEmpty();
        var withoutId = context.version() < CONFIRMS_SINCE ? IdSource.DRAWN : IdSource.DRAWN_TO_CONFIRM;
        var name = options.instance().map(InstanceId::value).orElse(options.clientId());
        var join = new ClassicRequest.Join(
                new GroupId(request.groupId()),
                hasId ? new MemberId(request.memberId()) : MemberId.drawn(name, UUID.randomUUID()),
                hasId ? IdSource.CLIENT : withoutId,
                options,
                Objects.requireNonNullElse(request.reason(), ""),
                context.version() >= SKIPS_SINCE);
        var waitMillisMax = Math.clamp(options.rebalanceMillis(), 0, REBALANCE_MILLIS_MAX) + LATE_MILLIS;
        return groups.checking(consumerGroups)
                .await(join, context, waitMillisMax)
                .whenComplete((_, _) -> connections.heard(join.group(), join.member(), OptionalInt.empty(), context))
                .thenApply(reply -> Reply.of(joined(reply)));
    }

    private static JoinGroupResponseData joined(GroupReply reply) {
        return switch (((GroupReply.Classic) reply).reply()) {
            case ClassicReply.ConfirmId(var member) ->
                new JoinGroupResponseData()
                        .setErrorCode(Errors.MEMBER_ID_REQUIRED.code())
                        .setMemberId(member.value());
            case ClassicReply.Joined joined ->
                new JoinGroupResponseData()
                        .setMemberId(joined.member().value())
                        .setGenerationId(joined.generation())
                        .setProtocolType(joined.protocolType())
                        .setProtocolName(joined.protocol())
                        .setLeader(joined.leader().value())
                        .setSkipAssignment(joined.isAssigned())
                        .setMembers(joined.members().stream()
                                .map(member -> new JoinGroupResponseMember()
                                        .setMemberId(member.member().value())
                                        .setGroupInstanceId(member.instance()
                                                .map(InstanceId::value)
                                                .orElse(null))
                                        .setMetadata(member.metadata().toArray()))
                                .toList());
            case ClassicReply.Synced _, ClassicReply.Left _ -> throw new IllegalStateException("an answer to a join");
        };
    }

    private static ClassicMetadata options(JoinGroupRequestData request, ClientIdentity client) {
        return new ClassicMetadata(
                Optional.ofNullable(request.groupInstanceId()).map(InstanceId::new),
                client.clientId(),
                client.ip().map(InetAddress::getHostAddress).orElse(""),
                request.sessionTimeoutMs(),
                // Version 0 has only the session timeout.
                request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs(),
                request.protocolType(),
                request.protocols().stream()
                        .map(one -> new ClassicMetadata.Protocol(one.name(), OpaqueBytes.of(one.metadata())))
                        .toList(),
                topics(request));
    }

    /// The topics that a consumer reads; empty if they are unknown. Members of other types have other metadata, and so
    /// may assignors that are not Kafka's own.
    private static Set<String> topics(JoinGroupRequestData request) {
        if (!request.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)) {
            return Set.of();
        }
        var topics = new TreeSet<String>();
        for (var protocol : request.protocols()) {
            try {
                topics.addAll(subscription(protocol).topics());
            } catch (RuntimeException e) {
                return Set.of();
            }
        }
        return topics;
    }

    /// Reads only the fields of version 0, as Kafka does: KafkaJS writes no others, whichever version it names.
    private static ConsumerProtocolSubscription subscription(JoinGroupRequestProtocol protocol) {
        var metadata = ByteBuffer.wrap(protocol.metadata());
        var _ = ConsumerProtocol.deserializeVersion(metadata);
        return new ConsumerProtocolSubscription(new BoundedReader(metadata), (short) 0);
    }
}
