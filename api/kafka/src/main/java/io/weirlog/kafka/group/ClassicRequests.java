package io.weirlog.kafka.group;

import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.MemberId;
import io.weirlog.coordinator.group.OpaqueBytes;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Translates the requests of members of classic groups, in which one member assigns the partitions.
final class ClassicRequests {
    /// From this version on clients join a second time, with the member id from the first answer (KIP-394).
    private static final int CONFIRMS_SINCE = 4;
    /// From this version on the answer can say that the leader need not assign (KIP-814).
    private static final int SKIPS_SINCE = 9;
    /// From this version on a request names several members.
    private static final int BATCHES_SINCE = 3;

    /// Added to the time in which the coordinator itself ends the wait.
    private static final long LATE_MILLIS = 30_000;

    private static final long REBALANCE_MILLIS_MAX = GroupConfig.DEFAULT.rebalanceMillisMax();

    private final GroupCalls groups;

    ClassicRequests(GroupCalls groups) {
        this.groups = groups;
    }

    CompletableFuture<Reply> join(JoinGroupRequestData request, RequestContext context) {
        var terms = JoinTerms.of(request, context.client());
        var hasId = !request.memberId().isEmpty();
        var withoutId = context.version() < CONFIRMS_SINCE ? IdSource.DRAWN : IdSource.DRAWN_TO_CONFIRM;
        var name = terms.instance().map(InstanceId::value).orElse(terms.clientId());
        var join = new ClassicRequest.Join(
                new GroupId(request.groupId()),
                hasId ? new MemberId(request.memberId()) : MemberId.drawn(name, UUID.randomUUID()),
                hasId ? IdSource.CLIENT : withoutId,
                terms,
                Objects.requireNonNullElse(request.reason(), ""),
                context.version() >= SKIPS_SINCE);
        var waitMillisMax = Math.clamp(terms.rebalanceMillis(), 0, REBALANCE_MILLIS_MAX) + LATE_MILLIS;
        return groups.await(join, context, waitMillisMax).thenApply(reply -> Reply.of(joined(reply)));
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

    CompletableFuture<Reply> sync(SyncGroupRequestData request, RequestContext context) {
        var assignments = new HashMap<MemberId, OpaqueBytes>();
        request.assignments()
                .forEach(one -> assignments.put(new MemberId(one.memberId()), OpaqueBytes.of(one.assignment())));
        var sync = new ClassicRequest.Sync(
                new GroupId(request.groupId()),
                member(new MemberId(request.memberId()), request.generationId(), request.groupInstanceId()),
                Optional.ofNullable(request.protocolType()),
                Optional.ofNullable(request.protocolName()),
                assignments);
        return groups.await(sync, context, REBALANCE_MILLIS_MAX + LATE_MILLIS).handle((reply, failure) -> {
            if (failure != null) {
                throw syncFailure(GroupErrors.of(failure));
            }
            var synced = (ClassicReply.Synced) ((GroupReply.Classic) reply).reply();
            return Reply.of(new SyncGroupResponseData()
                    .setProtocolType(synced.protocolType())
                    .setProtocolName(synced.protocol())
                    .setAssignment(synced.assignment().toArray()));
        });
    }

    /// A client that has just reset its member id may send the empty one. It joins again after this error.
    static ClassicRequest.Ref member(MemberId member, int generation, @Nullable String instance) {
        if (member.value().isEmpty() && instance == null) {
            throw Errors.UNKNOWN_MEMBER_ID.exception("the member id is empty");
        }
        return new ClassicRequest.Ref(
                member, generation, Optional.ofNullable(instance).map(InstanceId::new));
    }

    /// Java consumers end when a SyncGroup is answered that the coordinator loads. Kafka's has them join again, too.
    static ApiException syncFailure(ApiException error) {
        return error instanceof CoordinatorLoadInProgressException
                ? Errors.REBALANCE_IN_PROGRESS.exception(error.getMessage())
                : error;
    }

    CompletableFuture<Reply> heartbeat(HeartbeatRequestData request, RequestContext context) {
        var heartbeat = new ClassicRequest.Heartbeat(
                new GroupId(request.groupId()),
                member(new MemberId(request.memberId()), request.generationId(), request.groupInstanceId()));
        return groups.ask(heartbeat).handle((_, failure) -> {
            // While it loads, Kafka's coordinator answers heartbeats without an error, and clients expect no other
            // answer. Sessions begin once it has loaded.
            if (failure != null && !(GroupErrors.of(failure) instanceof CoordinatorLoadInProgressException)) {
                throw GroupErrors.of(failure);
            }
            return Reply.of(new HeartbeatResponseData());
        });
    }

    CompletableFuture<Reply> leave(LeaveGroupRequestData request, RequestContext context) {
        var isOne = context.version() < BATCHES_SINCE;
        var leaving = isOne ? List.of(new MemberIdentity().setMemberId(request.memberId())) : request.members();
        var leave = new ClassicRequest.Leave(
                new GroupId(request.groupId()),
                leaving.stream()
                        .map(one -> new ClassicRequest.Leaver(
                                Optional.of(one.memberId())
                                        .filter(id -> !id.isEmpty())
                                        .map(MemberId::new),
                                Optional.ofNullable(one.groupInstanceId()).map(InstanceId::new),
                                Objects.requireNonNullElse(one.reason(), "")))
                        .toList());
        return groups.ask(leave).thenApply(reply -> {
            var results = ((ClassicReply.Left) ((GroupReply.Classic) reply).reply()).results();
            var errors = results.stream()
                    .map(refused ->
                            refused.map(one -> GroupErrors.of(one.reason())).orElse(Errors.NONE))
                    .toList();
            return Reply.of(
                    isOne
                            ? new LeaveGroupResponseData()
                                    .setErrorCode(errors.getFirst().code())
                            : left(leaving, errors));
        });
    }

    private static LeaveGroupResponseData left(List<MemberIdentity> leaving, List<Errors> errors) {
        var answer = new LeaveGroupResponseData();
        for (var i = 0; i < leaving.size(); i++) {
            answer.members()
                    .add(new MemberResponse()
                            .setMemberId(leaving.get(i).memberId())
                            .setGroupInstanceId(leaving.get(i).groupInstanceId())
                            .setErrorCode(errors.get(i).code()));
        }
        return answer;
    }
}
