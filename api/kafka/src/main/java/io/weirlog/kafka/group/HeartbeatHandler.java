package io.weirlog.kafka.group;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.HeartbeatResponse;

/// Keeps the session of a classic group's member alive, and notifies it of a rebalance.
public final class HeartbeatHandler extends GroupHandler<HeartbeatRequestData, HeartbeatResponseData> {
    private final MemberConnections connections;

    public HeartbeatHandler(ServedBroker broker, MemberConnections connections) {
        super(broker, ApiKeys.HEARTBEAT, 0, 4, (data, _) -> new HeartbeatResponse(data));
        requires(Operation.READ, ResourceType.GROUP, HeartbeatRequestData::groupId);
        this.connections = connections;
    }

    @Override
    protected CompletableFuture<Reply> handle(HeartbeatRequestData request, RequestContext context) {
        var heartbeat = new ClassicRequest.Heartbeat(
                new GroupId(request.groupId()),
                member(new MemberId(request.memberId()), request.generationId(), request.groupInstanceId()));
        return groups.ask(heartbeat).handle((_, failure) -> {
            connections.heard(heartbeat.group(), heartbeat.member().member(), OptionalInt.empty(), context);
            // While it loads, Kafka's coordinator answers heartbeats without an error, and clients expect no other
            // answer. Sessions begin once it has loaded.
            if (failure != null && !(GroupErrors.of(failure) instanceof CoordinatorLoadInProgressException)) {
                throw GroupErrors.of(failure);
            }
            return Reply.of(new HeartbeatResponseData());
        });
    }
}
