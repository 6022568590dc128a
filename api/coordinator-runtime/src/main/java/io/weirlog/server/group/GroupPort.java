package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.LeaveRequest;
import io.weirlog.v1.LeaveResponse;
import java.util.concurrent.CompletableFuture;

/// Calls the group coordinators on any broker. The futures complete on any thread, and fail with a [ProblemException]
/// for the client.
public interface GroupPort {
    /// @param waitMillisMax how long to look for the coordinator and to wait for its answer
    CompletableFuture<HeartbeatResponse> heartbeat(HeartbeatRequest request, long waitMillisMax);

    CompletableFuture<LeaveResponse> leave(LeaveRequest request, long waitMillisMax);

    CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax);

    /// Records that a partition's log has reached `end`, so commits up to that offset are within the log.
    void reached(TopicPartition partition, long end);

    CompletableFuture<FetchOffsetsResponse> offsets(FetchOffsetsRequest request, long waitMillisMax);
}
