package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.RawHttp2;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ProducerServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Clients without a login use up what they can of a small node with `auth.mode=on`, from the users' own address.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientsWithoutLoginTest {
    private static final String CHECK = "grpc.health.v1.Health/Check";
    private static final int CONNECTIONS_MAX = 100;
    private static final int CALLS_MAX = 100;
    private static final int RECORD_BYTES = 200_000;

    private final List<AutoCloseable> open = new ArrayList<>();

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder)
                .with(RequestKeys.CLIENT_MAX_CONNECTIONS, "" + CONNECTIONS_MAX)
                .with(RequestKeys.CLIENT_MAX_CALLS_PER_ADDRESS, "" + CALLS_MAX)
                .with(RequestKeys.MAX_REQUEST_BYTES, "1200000")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "1500000")
                .start();
        node.create("orders", 1);
        node.client().admin().access().createUser("ann", "secret".toCharArray());
    }

    @AfterEach
    void disconnect() throws Exception {
        for (var each : open) {
            each.close();
        }
        open.clear();
        await(() -> KafkaSide.of(node)
                        .meters()
                        .get("weirlog.connections.open")
                        .gauge()
                        .value()
                < 10);
    }

    private RawHttp2 grpcStranger() throws IOException {
        var stranger =
                new RawHttp2("127.0.0.1", new InetSocketAddress(InetAddress.getLoopbackAddress(), node.clientPort()));
        open.add(stranger);
        stranger.takeSettings();
        return stranger;
    }

    /// Returns once the node has read all that was sent before.
    private static void ping(RawHttp2 stranger) throws IOException {
        int ping = 6;
        stranger.frame(ping, 0, 0, new byte[8]);
        stranger.flush();
        RawHttp2.Frame frame;
        do {
            frame = stranger.read();
        } while (frame.type() != ping || frame.flags() == 0);
    }

    private Wire kafka() throws IOException {
        var wire = Wire.to(node);
        open.add(wire);
        return wire;
    }

    private ManagedChannel connect() {
        var channel = ManagedChannelBuilder.forTarget(node.clientAddress())
                .usePlaintext()
                .build();
        open.add(channel::shutdownNow);
        return channel;
    }

    private static void append(ManagedChannel channel) {
        var result = ProducerServiceGrpc.newBlockingStub(Logged.withToken(channel, NodeSetup.ADMIN_TOKEN))
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .append(appendOf("orders", GreedyClients.records(RECORD_BYTES)).build())
                .getResults(0);
        assertTrue(result.hasAppended(), result::toString);
    }

    private static void askLargeRequest(Wire user) throws IOException {
        var request = new MetadataRequestData().setAllowAutoTopicCreation(false);
        for (int i = 0; i < 1_000; i++) {
            request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName("x".repeat(200) + i));
        }
        assertEquals(
                1_000, user.ask(ApiKeys.METADATA, 12, request).errorCounts().get(Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }

    private Wire kafkaUser() throws IOException {
        var user = kafka();
        assertEquals(Errors.NONE, Logged.in(user, NodeSetup.ADMIN_TOKEN).error());
        return user;
    }

    @Test
    void messagesThatNeverEndTakeNoMemoryFromUsers() throws Exception {
        for (int i = 0; i < 60; i++) {
            var stranger = grpcStranger();
            stranger.call(1, i % 2 == 0 ? CHECK : "weirlog.v1.AccessService/Login", false);
            stranger.data(1, RawHttp2.message(false, 1_000_000, new byte[5_000]), false);
            ping(stranger);
        }
        append(connect());
    }

    @Test
    void anOpenMethodRefusesALargeMessage() throws Exception {
        var stranger = grpcStranger();
        stranger.call(1, CHECK, false);
        stranger.data(1, RawHttp2.message(false, 1_000_000, new byte[40_000]), false);
        stranger.flush();
        RawHttp2.Frame frame;
        do {
            frame = stranger.read();
        } while (frame.type() != RawHttp2.RST_STREAM);
        assertEquals(1, frame.stream());
    }

    @Test
    void openCallsTakeNoPlacesFromUsersAndGiveWayToLogins() throws Exception {
        for (int i = 0; i < 15; i++) {
            var stranger = grpcStranger();
            for (int call = 0; call < 150; call++) {
                stranger.call(2 * call + 1, CHECK, false);
            }
            ping(stranger);
        }
        append(connect());
        try (var ann = WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .login("ann", "secret".toCharArray())
                .build()) {
            assertEquals(List.of(), ann.admin().listTopics());
        }
    }

    @Test
    void idleConnectionsGiveWayToUsersWhoKeepTheirs() throws Exception {
        var early = connect();
        append(early);
        var earlyKafka = kafkaUser();
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            grpcStranger();
            kafka();
        }
        // The port accepts in order, so the strangers are all counted once this one is served.
        askLargeRequest(kafkaUser());
        append(connect());
        askLargeRequest(earlyKafka);
        assertEquals(ConnectivityState.READY, early.getState(false));
    }

    @Test
    void kafkaRequestsThatNeverEndTakeNoMemoryFromUsers() throws Exception {
        var user = kafkaUser();
        for (int i = 0; i < 60; i++) {
            var stranger = kafka();
            stranger.send(ByteBuffer.allocate(100)
                    .putInt(64 * 1024)
                    .putShort(ApiKeys.API_VERSIONS.id)
                    .array());
        }
        kafkaUser();
        askLargeRequest(user);
    }
}
