package io.weirlog.server.grpc.transaction;

import io.weirlog.server.grpc.group.GroupPort;
import io.weirlog.server.grpc.produce.ProducerApi;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import java.util.concurrent.CompletableFuture;

/// Writes as clients do, through this broker's services, which bring everything to its leader.
public final class ServiceLogs implements AtomicWrites.Logs {
    private final ProducerApi producer;
    private final GroupPort groups;

    public ServiceLogs(ProducerApi producer, GroupPort groups) {
        this.producer = producer;
        this.groups = groups;
    }

    @Override
    public CompletableFuture<AppendResponse> append(AppendRequest request) {
        return ServiceBuilder.responseOf(response -> producer.append(request, response));
    }

    @Override
    public CompletableFuture<CommitOffsetsResponse> commitOffsets(CommitOffsetsRequest request, long waitMillisMax) {
        return groups.commit(request, waitMillisMax);
    }
}
