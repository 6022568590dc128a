package io.weirlog.server.status;

import io.grpc.stub.StreamObserver;
import io.weirlog.internal.v1.DescribeNodeRequest;
import io.weirlog.internal.v1.DescribeNodeResponse;
import io.weirlog.internal.v1.NodeServiceGrpc;
import io.weirlog.server.BuildInfo;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.wire.Problems;

/// `weirlog.internal.v1.NodeService`: what every node says of itself.
public final class NodeApi extends NodeServiceGrpc.NodeServiceImplBase {
    private final NodeIdentity identity;

    public NodeApi(NodeIdentity identity) {
        this.identity = identity;
    }

    @Override
    public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeResponse> response) {
        var problem = identity.check(request.getCaller());
        if (problem.isPresent()) {
            response.onError(Problems.toStatus(problem.get()));
            return;
        }
        response.onNext(
                DescribeNodeResponse.newBuilder().setVersion(BuildInfo.VERSION).build());
        response.onCompleted();
    }
}
