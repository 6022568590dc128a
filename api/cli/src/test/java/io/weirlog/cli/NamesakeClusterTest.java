package io.weirlog.cli;

import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.weirlog.client.DeletionOutcome;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.node.Node;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ProducerServiceGrpc;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The address that broker 2 advertises leads the client to another cluster, as a pod's name can.
@Tag("slow")
@Timeout(300)
class NamesakeClusterTest {
    /// Broker 2 listens at 127.0.0.1, so this address has its port free for a stranger.
    private static final String ADVERTISED = "127.0.0.2";

    private static final String TOKEN = "a-token-of-the-home-cluster";

    @Test
    @EnabledOnOs(OS.LINUX)
    void theClientStaysWithItsCluster(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1)
                .with(NodeKeys.INTERNAL_ADVERTISED_HOST, "127.0.0.1")
                .with(2, NodeKeys.CLIENT_ADVERTISED_HOST, ADVERTISED)
                .startAll()) {
            var home = cluster.node(1);
            int port = cluster.node(2).clientPort();
            try (var twin = Node.start(NodeSetup.in(folder.resolve("twin"))
                            .with(
                                    NodeKeys.CLUSTER_ID,
                                    home.client().admin().describeCluster().clusterId())
                            .with(NodeKeys.CLIENT_HOST, ADVERTISED)
                            .with(NodeKeys.CLIENT_PORT, Integer.toString(port))
                            .config());
                    var other = WeirlogClient.connect(ADVERTISED + ":" + twin.clientPort())) {
                other.admin().createTopic(new NewTopic("twin", 2, 1, Map.of()));
                assertNotEquals(
                        other.admin().clusterIdentity().orElseThrow(),
                        home.client().admin().clusterIdentity().orElseThrow());
                writeAndRead(home, "twin", false);
            }

            var calls = new AtomicInteger();
            var tokens = new AtomicInteger();
            var stranger = NettyServerBuilder.forAddress(new InetSocketAddress(ADVERTISED, port))
                    .addService(new HealthStatusManager().getHealthService())
                    .addService(new ProducerServiceGrpc.ProducerServiceImplBase() {})
                    .addService(new ConsumerServiceGrpc.ConsumerServiceImplBase() {})
                    .addService(new ClusterServiceGrpc.ClusterServiceImplBase() {})
                    .addService(new AdminServiceGrpc.AdminServiceImplBase() {})
                    .intercept(new Counting(calls, tokens))
                    .build()
                    .start();
            try {
                writeAndRead(home, "given", true);
                Console.run("topic", "describe", "given", "--bootstrap-only", "-b", home.clientAddress())
                        .succeeded();
                assertEquals(0, calls.get());
                writeAndRead(home, "learned", false);
                assertTrue(calls.getAndSet(0) > 0);

                var token = Files.writeString(folder.resolve("token"), TOKEN).toString();
                var health = Console.run(
                        "cluster", "health", "--production", "--token-file", token, "-b", home.clientAddress());
                assertTrue(health.out().contains("another cluster answers there"), health::out);
                assertEquals(0, tokens.get());
            } finally {
                stranger.shutdownNow();
            }
        }
    }

    /// Counts the calls at a gRPC server that is no broker.
    private record Counting(AtomicInteger calls, AtomicInteger tokens) implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            calls.incrementAndGet();
            if (headers.keys().contains("authorization")) {
                tokens.incrementAndGet();
            }
            return next.startCall(call, headers);
        }
    }

    private static void writeAndRead(TestNode home, String topic, boolean bootstrapOnly) {
        var builder = WeirlogClient.builder()
                .bootstrap(home.clientAddress())
                .bootstrapOnly(bootstrapOnly)
                .token(TOKEN);
        var _ = home.admin().createTopic(topicRequestOn(topic, 2));
        try (var client = builder.build();
                var producer = client.producer()) {
            producer.send(ProducerRecord.of(topic, "a")).join();
            producer.send(ProducerRecord.of(topic, "b")).join();
            var partition = new PartitionRef(topic, 0);
            assertEquals(
                    Map.of(partition, new DeletionOutcome.Begins(1)),
                    client.admin().deleteRecords(Map.of(partition, 1L)));
        }
        for (var group : List.of("", " --group " + topic)) {
            var line = "consume " + topic + group + " --from earliest --max-records 1 --print value -b "
                    + home.clientAddress() + (bootstrapOnly ? " --bootstrap-only" : "");
            var read = Console.run(line.split(" ", -1));
            assertEquals(List.of("b"), read.lines(), read::err);
        }
    }
}
