package io.weirlog.server;

import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.openProduce;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.RawHttp2;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.wire.Problems;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CallLimitTest {
    /// RFC 9113, section 6.5.2.
    private static final short MAX_CONCURRENT_STREAMS = 3;

    @Test
    void whoHasTooManyCallsOpenIsToldToTryAgain(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 1, 1).with(RequestKeys.CLIENT_MAX_CALLS_PER_ADDRESS, "1")) {
            cluster.start(1);
            var node = cluster.node(1);
            var responses = new StreamProbe<ProduceResponse>();
            var stream = ProducerServiceGrpc.newStub(node.channel).produce(responses);
            stream.onNext(openProduce());
            assertTrue(responses.next().hasInitial());
            var refusal = assertThrows(StatusRuntimeException.class, () -> describe(node));
            var problem = Problems.fromThrowable(refusal);
            assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
            assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason());
            assertTrue(problem.hasRetryDelay(), problem::toString);
            assertTrue(problem.getMessage().contains("client.max.calls.per.address"), problem::getMessage);
            assertEquals(problem, refusalOfHealth(node));
            assertEquals(problem, refusalOfReflection(node));
            stream.onCompleted();
            responses.completion();
            awaitDescribed(node);
        }
    }

    private static Problem refusalOfHealth(TestNode node) {
        var health = HealthGrpc.newBlockingStub(node.channel);
        return problemOf(() -> health.check(HealthCheckRequest.getDefaultInstance()));
    }

    private static Problem refusalOfReflection(TestNode node) throws InterruptedException {
        var responses = new StreamProbe<ServerReflectionResponse>();
        var _ = ServerReflectionGrpc.newStub(node.channel).serverReflectionInfo(responses);
        return responses.failure();
    }

    /// A client that keeps to what it is told waits by itself, and has some calls more than are let in.
    @Test
    void aConnectionMayOpenLittleMoreThanItsAddressMayHave(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 1, 1).with(RequestKeys.CLIENT_MAX_CALLS_PER_ADDRESS, "7")) {
            cluster.start(1);
            var node = new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), cluster.node(1).node.clientPort());
            try (var connection = new RawHttp2("127.0.0.1", node)) {
                connection.flush();
                var settings = connection.read();
                assertEquals(RawHttp2.SETTINGS, settings.type());
                var values = new HashMap<Short, Integer>();
                for (var bytes = ByteBuffer.wrap(settings.payload()); bytes.hasRemaining(); ) {
                    values.put(bytes.getShort(), bytes.getInt());
                }
                assertEquals(107, values.get(MAX_CONCURRENT_STREAMS), values::toString);
            }
        }
    }

    private static void describe(TestNode node) {
        node.cluster().describeCluster(DescribeClusterRequest.getDefaultInstance());
    }

    /// The stream's end is seen by the client a moment before it counts as one.
    private static void awaitDescribed(TestNode node) {
        Await.await("a call is admitted", () -> {
            try {
                describe(node);
                return true;
            } catch (StatusRuntimeException refused) {
                return false;
            }
        });
    }
}
