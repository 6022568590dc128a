package io.weirlog.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateTopicResponse;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Clients that send an administrative request again, and such that take one `request_id` for all they do.
@VirtualTime
class RequestIdTest {
    private static final ByteString ID = ByteString.copyFromUtf8("0123456789abcdef");

    @Test
    void aRequestThatWaitsForBrokersCanBeSentUntilTheyAreThere() {
        try (var cluster = new VirtualCluster(2, 1)) {
            cluster.start(1);
            assertRefused(ErrorReason.ERROR_REASON_INVALID_REPLICATION_FACTOR, () -> create(cluster.node(1), "t", 2));
            cluster.start(2);
            var created = create(cluster.node(1), "t", 2);
            assertEquals(
                    created.getTopic().getTopicId(),
                    create(cluster.node(1), "t", 2).getTopic().getTopicId());
        }
    }

    @Test
    void anotherRequestUnderTheSameIdIsAnsweredWithAnError() {
        try (var cluster = new VirtualCluster(1, 1).startAll()) {
            var node = cluster.node(1);
            create(node, "t", 1);
            assertRefused(ErrorReason.ERROR_REASON_INVALID_REQUEST, () -> create(node, "other", 1));
            assertRefused(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    () -> node.admin()
                            .deleteTopic(DeleteTopicRequest.newBuilder()
                                    .setName("t")
                                    .setRequestId(ID)
                                    .build()));
            assertRefused(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    () -> node.admin()
                            .electLeaders(ElectLeadersRequest.newBuilder()
                                    .setRequestId(ID)
                                    .build()));
        }
    }

    private static CreateTopicResponse create(VirtualNode node, String topic, int replicationFactor) {
        return node.admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setReplicationFactor(replicationFactor)
                        .setRequestId(ID)
                        .build());
    }

    private static void assertRefused(ErrorReason reason, Executable request) {
        var refused = assertThrows(StatusRuntimeException.class, request);
        assertEquals(reason, Problems.fromThrowable(refused).getReason(), refused::toString);
        assertEquals(Status.Code.INVALID_ARGUMENT, refused.getStatus().getCode());
    }
}
