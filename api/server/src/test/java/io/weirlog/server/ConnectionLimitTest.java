package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.weirlog.fixture.Await;
import io.weirlog.memory.Holder;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.node.NodeAccounts;
import io.weirlog.server.tls.DevelopmentCa;
import io.weirlog.server.tls.DevelopmentCa.Validity;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Connections beyond the limits of a node, from two addresses of the loopback interface.
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@Tag("slow")
class ConnectionLimitTest {
    private static final String ONE = "127.0.0.1";
    private static final String OTHER = "127.0.0.2";
    /// More than are told why.
    private static final int REFUSED = 200;

    @TempDir
    private Path folder;

    private TestCluster cluster;
    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeEach
    void limit() {
        cluster = new TestCluster(folder.resolve("cluster"), 1, 1)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(RequestKeys.CLIENT_MAX_CONNECTIONS, "3")
                .with(RequestKeys.CLIENT_MAX_CONNECTIONS_PER_ADDRESS, "2");
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    private int port() {
        return cluster.node(1).node.clientPort();
    }

    private ManagedChannel channel(String from) {
        return channel(from, NettyChannelBuilder::usePlaintext);
    }

    private ManagedChannel channel(String from, UnaryOperator<NettyChannelBuilder> security) {
        var channel = security.apply(Loopback.builder(port(), InetAddress.ofLiteral(from)))
                .build();
        channels.add(channel);
        return channel;
    }

    private static void call(ManagedChannel channel) {
        var described = ClusterServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .describeCluster(DescribeClusterRequest.getDefaultInstance());
        assertEquals(1, described.getBrokersCount());
    }

    private static void refused(ManagedChannel channel, String key) {
        var failure = assertThrows(StatusRuntimeException.class, () -> call(channel));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, failure.getStatus().getCode(), failure::getMessage);
        var problem = Problems.fromThrowable(failure);
        assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason());
        assertTrue(problem.hasRetryDelay(), problem::toString);
        assertTrue(problem.getMessage().contains("(" + key + ")"), problem::getMessage);
    }

    private static void produce(ManagedChannel channel) {
        var _ = ProducerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .initProducer(InitProducerRequest.getDefaultInstance());
    }

    @Test
    void aFullNodeRefusesNewClientsButAnOperatorCanDeleteATopic() throws Exception {
        cluster.with(RequestKeys.CLIENT_MAX_CONNECTIONS, "1000")
                .with(RequestKeys.CLIENT_MAX_CONNECTIONS_PER_ADDRESS, "1000")
                .start(1);
        var files = NodeAccounts.of(cluster.node(1).node).files();
        var first = channel(ONE);
        AdminServiceGrpc.newBlockingStub(first)
                .createTopic(CreateTopicRequest.newBuilder().setName("t").build());
        long filled = files.free();
        files.charge(Holder.SEGMENTS, filled);
        var sockets = new ArrayList<Socket>();
        try {
            while (sockets.size() < REFUSED) {
                sockets.add(new Socket(InetAddress.ofLiteral(ONE), port()));
            }
            await(32, "weirlog_connections_open{");
            var late = channel(ONE);
            var problem = Problems.fromThrowable(assertThrows(StatusRuntimeException.class, () -> produce(late)));
            assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason());
            assertTrue(problem.getMessage().matches(".*its segments take.*LimitNOFILE.*"), problem::getMessage);
            produce(first);
            var operator = channel(ONE);
            var health =
                    ClusterServiceGrpc.newBlockingStub(operator).checkHealth(CheckHealthRequest.getDefaultInstance());
            assertEquals(List.of(), health.getProblemsList());
            assertTrue(
                    health.getNoticesList().stream().anyMatch(one -> one.contains("its segments take")),
                    health::toString);
            assertTrue(value("weirlog_room_used_ratio{holder=\"segments\",key=\"LimitNOFILE\"") >= 1);
            AdminServiceGrpc.newBlockingStub(operator)
                    .deleteTopic(DeleteTopicRequest.newBuilder().setName("t").build());
            var probed = HealthGrpc.newBlockingStub(operator).check(HealthCheckRequest.getDefaultInstance());
            assertEquals(HealthCheckResponse.ServingStatus.SERVING, probed.getStatus());
            var unknown = assertThrows(
                    StatusRuntimeException.class,
                    () -> GroupsServiceGrpc.newBlockingStub(operator)
                            .deleteGroup(DeleteGroupRequest.getDefaultInstance()));
            assertEquals(Status.Code.INVALID_ARGUMENT, unknown.getStatus().getCode(), unknown::getMessage);
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
        files.release(Holder.SEGMENTS, filled);
        produce(channel(ONE));
        channels.forEach(ManagedChannel::shutdownNow);
        await(0, "weirlog_connections_open{");
        // Only the scrapes' connections remain, and they are smaller than one of gRPC.
        Await.await(() -> NodeAccounts.of(cluster.node(1).node).heap().used(Holder.CONNECTIONS) < 12 << 10);
    }

    @Test
    void aHeapThatOthersHaveFilledLeavesAShareToConnections() throws Exception {
        cluster.with(RequestKeys.CLIENT_MAX_CONNECTIONS, "1000")
                .with(RequestKeys.CLIENT_MAX_CONNECTIONS_PER_ADDRESS, "1000")
                .start(1);
        var account = NodeAccounts.of(cluster.node(1).node);
        account.heap().charge(Holder.GROUPS, account.heap().free());
        while (channels.size() < 40) {
            call(channel(ONE));
        }
        await(40, "weirlog_connections_open{");
        account.heap().charge(Holder.CONNECTIONS, account.heapBytes() / 64);
        var late = channel(ONE);
        var problem = Problems.fromThrowable(assertThrows(StatusRuntimeException.class, () -> produce(late)));
        assertTrue(problem.getMessage().matches(".*its groups take.*-Xmx.*"), problem::getMessage);
    }

    @Test
    void whoHasTooManyIsRefusedWhileOthersGoOn() throws Exception {
        cluster.start(1);
        var first = channel(ONE);
        var second = channel(ONE);
        call(first);
        call(second);
        refused(channel(ONE), "client.max.connections.per.address");
        var other = channel(OTHER);
        call(other);
        refused(channel(OTHER), "client.max.connections");
        refused(channel(OTHER), "client.max.connections");
        call(first);
        call(second);
        call(other);
        await(3, "weirlog_connections_open{");
        await(1, "weirlog_connections_refused_total{limit=\"address\"");
        await(2, "weirlog_connections_refused_total{limit=\"node\"");
        // Room is given back.
        second.shutdownNow();
        await(2, "weirlog_connections_open{");
        call(channel(OTHER));
        call(first);
    }

    @Test
    void connectionsThatSayNothingCountAndDoNotStay() throws Exception {
        cluster.start(1);
        var first = socket();
        try (var _ = socket()) {
            await(2, "weirlog_connections_open{");
            var refused = new ArrayList<Socket>();
            for (var i = 0; i < REFUSED; i++) {
                refused.add(socket());
            }
            for (var socket : refused) {
                assertEnded(socket);
            }
            await(REFUSED, "weirlog_connections_refused_total{limit=\"address\"");
            call(channel(OTHER));
            first.close();
            await(2, "weirlog_connections_open{");
            call(channel(ONE));
            await(3, "weirlog_connections_open{");
        }
        await(2, "weirlog_connections_open{");
    }

    /// Whatever was sent before. Waiting for it in vain fails otherwise.
    private static void assertEnded(Socket socket) throws IOException {
        try (socket) {
            socket.getInputStream().readAllBytes();
        } catch (SocketException _) {
            // It was reset, which is an end, too.
        }
    }

    @Test
    void whoSpeaksTlsIsToldTheSame() throws Exception {
        var valid = new Validity(Instant.now(), Duration.ofDays(1));
        var authority = DevelopmentCa.create("CA", valid);
        var own = authority.node("node", List.of(ONE, "localhost"), valid);
        cluster.with(SecurityKeys.TLS_MODE, "on")
                .with(SecurityKeys.TLS_CA, file("ca.crt", authority.certificatePem()))
                .with(SecurityKeys.TLS_CERTIFICATE, file("own.crt", own.certificatePem()))
                .with(SecurityKeys.TLS_KEY, file("own.key", own.keyPem()))
                .start(1);
        var trusting = GrpcSslContexts.forClient()
                .trustManager(folder.resolve("ca.crt").toFile())
                .build();
        for (var i = 0; i < 2; i++) {
            call(channel(ONE, builder -> builder.sslContext(trusting)));
        }
        refused(channel(ONE, builder -> builder.sslContext(trusting)), "client.max.connections.per.address");
        call(channel(OTHER, builder -> builder.sslContext(trusting)));
        refused(channel(OTHER, builder -> builder.sslContext(trusting)), "client.max.connections");
        channels.forEach(ManagedChannel::shutdownNow);
        await(0, "weirlog_connections_open{");
        call(channel(ONE, builder -> builder.sslContext(trusting)));
    }

    private String file(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content).toString();
    }

    private Socket socket() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    /// Ends of connections are seen a moment later.
    private void await(double wanted, String metric) {
        Await.await(metric + " is " + wanted, () -> value(metric) == wanted);
    }

    private double value(String metric) {
        return cluster.node(1).samples(metric, "").sum();
    }
}
