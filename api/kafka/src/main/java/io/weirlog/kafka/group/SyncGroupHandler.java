package io.weirlog.kafka.group;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.OpaqueBytes;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.HashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SyncGroupResponse;

/// Gives a member of a classic group its assignment. The response waits until the group's leader has sent them all.
public final class SyncGroupHandler extends GroupHandler<SyncGroupRequestData, SyncGroupResponseData> {
    public SyncGroupHandler(ServedBroker broker) {
        super(broker, ApiKeys.SYNC_GROUP, 0, 5, (data, _) -> new SyncGroupResponse(data));
        requires(Operation.READ, ResourceType.GROUP, SyncGroupRequestData::groupId);
    }

    @Override
    protected CompletableFuture<Reply> handle(SyncGroupRequestData request, RequestContext context) {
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

    /// Reports a loading coordinator as a rebalance, as Kafka does. Java consumers would otherwise fail on SyncGroup.
    static ApiException syncFailure(ApiException error) {
        return error instanceof CoordinatorLoadInProgressException
                ? Errors.REBALANCE_IN_PROGRESS.exception(error.getMessage())
                : error;
    }
}
