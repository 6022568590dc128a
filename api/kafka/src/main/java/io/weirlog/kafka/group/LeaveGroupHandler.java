package io.weirlog.kafka.group;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.LeaveGroupResponse;

/// Removes members from a classic group.
public final class LeaveGroupHandler extends GroupHandler<LeaveGroupRequestData, LeaveGroupResponseData> {
    /// From this version on a request names several members.
    private static final int BATCHES_SINCE = 3;

    public LeaveGroupHandler(ServedBroker broker) {
        super(broker, ApiKeys.LEAVE_GROUP, 0, 5, (data, _) -> new LeaveGroupResponse(data));
        requires(Operation.READ, ResourceType.GROUP, LeaveGroupRequestData::groupId);
    }

    @Override
    protected CompletableFuture<Reply> handle(LeaveGroupRequestData request, RequestContext context) {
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
