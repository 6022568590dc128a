package io.weirlog.server.http;

import com.google.gson.JsonObject;
import com.google.protobuf.Duration;
import io.grpc.Channel;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueueServiceGrpc;

/// The backlog of a queue or a group, for an autoscaler. A figure that lacks a partition is refused, because a scaler
/// would stop the workers of a backlog that it takes for 0.
///
/// @param services a channel that carries the client's identity
record BacklogCalls(Channel services) {
    HttpAnswer queue(String name) throws HttpRefusal {
        var queue = JsonCalls.within(QueueServiceGrpc.newBlockingStub(services), java.time.Duration.ZERO)
                .describeQueue(DescribeQueueRequest.newBuilder().setQueue(name).build());
        var figures = queue.getSummary().getFigures();
        return answer(
                queue.getPartitionsList().stream().noneMatch(QueuePartition::hasProblem),
                figures.getReady() + figures.getLeased(),
                figures.getOldestAge());
    }

    HttpAnswer group(String name) throws HttpRefusal {
        var group = JsonCalls.within(GroupsServiceGrpc.newBlockingStub(services), java.time.Duration.ZERO)
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(name).build());
        if (group.getOffsetsCount() == 0) {
            throw HttpRefusal.of(404, "the group has no offset in a topic that you may describe");
        }
        // The offsets of a deleted topic have no name and no lag.
        return answer(
                group.getOffsetsList().stream()
                        .allMatch(one -> one.hasLagRecords() || one.getTopic().isEmpty()),
                group.getLag().getRecords(),
                group.getLag().getAge());
    }

    private static HttpAnswer answer(boolean isWhole, long backlog, Duration oldest) throws HttpRefusal {
        if (!isWhole) {
            throw new HttpRefusal(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_NO_LEADER, "the backlog is unknown, because a partition has no leader"));
        }
        var json = new JsonObject();
        json.addProperty("backlog", backlog);
        json.addProperty("oldest_seconds", oldest.getSeconds());
        return new HttpAnswer(200, json);
    }
}
