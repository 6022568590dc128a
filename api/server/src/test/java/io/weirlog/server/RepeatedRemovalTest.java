package io.weirlog.server;

import static io.weirlog.server.fixture.Refusals.awaitAvailable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Await;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.DescribeQuorumResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RemoveControllerRequest;
import io.weirlog.v1.RemoveControllerResponse;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A removal of a controller takes effect once, however often the client sends it.
@Tag("slow")
@Timeout(120)
class RepeatedRemovalTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    @TempDir
    private Path folder;

    @Test
    void aLostAnswerNeitherRemovesTheRejoinedControllerNorFailsTheCall() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3).with(RequestKeys.SHUTDOWN_GRACE, "1s")) {
            cluster.start(1, 2, 3);
            cluster.stop(3);
            Files.move(folder.resolve("node-3/metadata"), folder.resolve("aside"));
            var rejoined = CompletableFuture.runAsync(() -> cluster.start(3));

            assertEquals(ALL, removeLosingAnAnswer(cluster.node(1), 3, rejoined::join));
            var quorum = describedByActive(cluster.node(1));
            assertEquals(3, quorum.getControllersCount());
            assertTrue(quorum.getControllersList().stream().allMatch(it -> it.getRegistered()), quorum::toString);

            // The active controller hands over first, and that election must not count as the removal.
            var controllers = cluster.node(1).client().controllers();
            Await.await("all are in sync", () -> controllers.outOfSync().isEmpty());
            int active = describedByActive(cluster.node(1)).getActiveNodeId();
            var rest = IntStream.of(1, 2, 3).filter(id -> id != active).boxed().toList();
            assertEquals(rest, removeLosingAnAnswer(cluster.node(rest.getFirst()), active, () -> {}));
        }
    }

    /// Waits for the end of an election, during which a description lacks the active controller.
    private static DescribeQuorumResponse describedByActive(TestNode node) {
        var request = DescribeQuorumRequest.newBuilder().setActiveOnly(true).build();
        var answer = new AtomicReference<DescribeQuorumResponse>();
        awaitAvailable("an active controller answers", () -> {
            answer.set(node.quorum().describeQuorum(request));
            return true;
        });
        return Objects.requireNonNull(answer.get());
    }

    /// Returns the voters that the client reports.
    private static List<Integer> removeLosingAnAnswer(TestNode node, int controller, Runnable beforeRetry)
            throws IOException {
        var relay = Loopback.serve(new Relay(node, beforeRetry).bindService());
        try (var client = WeirlogClient.connect("127.0.0.1:" + relay.getPort())) {
            return client.controllers().remove(new BrokerId(controller)).stream()
                    .map(BrokerId::value)
                    .toList();
        } finally {
            relay.shutdownNow();
        }
    }

    /// Forwards calls to a node, and loses the answer of the first successful removal.
    private static final class Relay extends QuorumServiceGrpc.QuorumServiceImplBase {
        private final TestNode node;
        private final Runnable beforeRetry;
        private final AtomicBoolean lost = new AtomicBoolean();

        Relay(TestNode node, Runnable beforeRetry) {
            this.node = node;
            this.beforeRetry = beforeRetry;
        }

        @Override
        public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumResponse> response) {
            answer(response, () -> node.quorum().describeQuorum(request));
        }

        @Override
        public void removeController(
                RemoveControllerRequest request, StreamObserver<RemoveControllerResponse> response) {
            answer(response, () -> {
                var removed = node.quorum().removeController(request);
                if (lost.getAndSet(true)) {
                    return removed;
                }
                beforeRetry.run();
                throw unavailable();
            });
        }

        private static <R> void answer(StreamObserver<R> response, Supplier<R> call) {
            try {
                response.onNext(call.get());
                response.onCompleted();
            } catch (StatusRuntimeException e) {
                response.onError(e.getStatus().getCode() == Status.Code.UNAVAILABLE ? unavailable() : e);
            }
        }

        private static StatusRuntimeException unavailable() {
            return Problems.toStatus(Problems.problem(
                    Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, "try again", Map.of()));
        }
    }
}
