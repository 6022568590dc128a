package io.weirlog.server;

import static io.weirlog.server.fixture.Refusals.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.grpc.admin.QuorumApi;
import io.weirlog.v1.AddControllerRequest;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.DescribeQuorumResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RemoveControllerRequest;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/// A node forwards calls to the last active controller, which has started again with an empty disk.
class EmptyControllerTest {
    @Test
    void theClientIsToldToTryAgain() throws IOException {
        var empty = Loopback.serve(
                new QuorumServiceGrpc.QuorumServiceImplBase() {
                    @Override
                    public void describeQuorum(
                            DescribeQuorumRequest request, StreamObserver<DescribeQuorumResponse> answer) {
                        answer.onNext(
                                DescribeQuorumResponse.newBuilder().setNodeId(3).build());
                        answer.onCompleted();
                    }
                }.bindService());
        var toEmpty = Loopback.channel(empty.getPort());
        var api = new QuorumApi(
                new BrokerId(1),
                Optional.empty(),
                Assertions::fail,
                _ -> Assertions.fail(),
                () -> Optional.of(QuorumServiceGrpc.newStub(toEmpty)));
        var node = Loopback.serve(api.definition());
        var toNode = Loopback.channel(node.getPort());
        try {
            var quorum = QuorumServiceGrpc.newBlockingStub(toNode);
            var add = AddControllerRequest.newBuilder()
                    .setNodeId(4)
                    .setAddress("node-4:7173")
                    .build();
            var remove = RemoveControllerRequest.newBuilder().setNodeId(3).build();
            var retriable = ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE;
            assertEquals(retriable, refusal(() -> quorum.describeQuorum(DescribeQuorumRequest.getDefaultInstance())));
            assertEquals(retriable, refusal(() -> quorum.addController(add)));
            assertEquals(retriable, refusal(() -> quorum.removeController(remove)));
        } finally {
            toNode.shutdownNow();
            toEmpty.shutdownNow();
            node.shutdownNow();
            empty.shutdownNow();
        }
    }
}
