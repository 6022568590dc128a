package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateTopicResponse;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Clients that send an administrative request again, and such that take one `request_id` for all they do.
@Timeout(60)
class RequestIdTest {
    private static final ByteString ID = ByteString.copyFromUtf8("0123456789abcdef");

    @TempDir
    private Path folder;

    @Test
    void aRequestThatWaitsForBrokersCanBeSentUntilTheyAreThere() {
        try (var cluster = new TestCluster(folder, 2, 1)) {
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
    void anotherRequestUnderTheSameIdIsAnsweredWithAnError() throws Exception {
        try (var node = TestNode.start(folder)) {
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

    private static CreateTopicResponse create(TestNode node, String topic, int replicationFactor) {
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
