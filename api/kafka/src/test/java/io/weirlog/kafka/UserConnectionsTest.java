package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacityQuota;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The connections of a user count together over gRPC, HTTP and the Kafka port, and so do its metrics.
@Tag("slow")
@Timeout(120)
class UserConnectionsTest {
    @AutoClose
    private static TestNode node;

    @AutoClose
    private static HttpClient http;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .start();
        node.create("orders", 1);
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    /// Returns a token of the new user.
    private static String user(String name, long connectionsMax) {
        var access = node.client().admin().access();
        access.createUser(name, "secret".toCharArray());
        access.alterRules(
                List.of(), List.of(AccessRule.allow(name, AccessOperation.ALL, ResourceType.TOPIC, "orders")), true);
        limit(name, connectionsMax);
        return access.createToken(name, Duration.ofHours(1), "").text();
    }

    private static void limit(String user, long max) {
        node.client()
                .admin()
                .access()
                .alterCapacityQuota(
                        new CapacitySubject.User(user),
                        Map.of(CapacityKey.CONNECTIONS, max),
                        Set.of(),
                        Optional.empty());
    }

    private static ManagedChannel connect() {
        return Grpc.newChannelBuilder(node.clientAddress(), InsecureChannelCredentials.create())
                .build();
    }

    private static void call(Channel channel, String token) {
        var _ = AdminServiceGrpc.newBlockingStub(Logged.withToken(channel, token))
                .listTopics(ListTopicsRequest.getDefaultInstance());
    }

    private static HttpResponse<String> get(String path, String token) throws IOException, InterruptedException {
        var request = HttpCalls.request(node.node, path).header("Authorization", "Bearer " + token);
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static double metric(String name, String user) throws IOException, InterruptedException {
        return get("/metrics", NodeSetup.ADMIN_TOKEN)
                .body()
                .lines()
                .filter(line -> line.startsWith(name + "{") && line.contains("user=\"" + user + "\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static SaslAuthenticateResponseData logIn(Wire client, String token) throws IOException {
        client.ask(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"));
        var message = ("n,,\1auth=Bearer " + token + "\1\1").getBytes(StandardCharsets.UTF_8);
        return (SaslAuthenticateResponseData)
                client.ask(ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(message))
                        .data();
    }

    @Test
    void allProtocolsShareTheQuota() throws Exception {
        var ann = user("ann", 2);
        var bob = user("bob", 1);
        var first = connect();
        var second = connect();
        try (var kafka = Wire.to(node);
                var beyond = Wire.to(node)) {
            call(first, ann);
            for (int i = 0; i < 3; i++) {
                assertEquals(200, get("/v1/topics", ann).statusCode());
            }
            assertEquals(Errors.NONE.code(), logIn(kafka, ann).errorCode());
            call(first, ann);

            var problem = Problems.fromThrowable(assertThrows(StatusRuntimeException.class, () -> call(second, ann)));
            assertEquals(ErrorReason.ERROR_REASON_QUOTA_FULL, problem.getReason());
            assertEquals(Map.of("quota", "connections"), problem.getMetadataMap());
            var overHttp = get("/v1/topics", ann);
            assertEquals(429, overHttp.statusCode());
            assertTrue(overHttp.body().contains("QUOTA_FULL"), overHttp::body);
            var login = logIn(beyond, ann);
            assertEquals(Errors.POLICY_VIOLATION.code(), login.errorCode());
            assertEquals(problem.getMessage(), login.errorMessage());
            assertEquals(3, metric("weirlog_user_refusals_total", "ann"));
            assertEquals(2, metric("weirlog_user_connections", "ann"));

            call(first, bob);
            assertThrows(StatusRuntimeException.class, () -> call(second, bob));
            var listed = node.client().admin().access().listCapacityQuotas().stream()
                    .collect(Collectors.toMap(CapacityQuota::subject, CapacityQuota::used));
            assertEquals(Map.of(CapacityKey.CONNECTIONS, 2L), listed.get(new CapacitySubject.User("ann")));

            first.shutdownNow();
            Await.await("the closed connection still counts", () -> metric("weirlog_user_connections", "ann") == 1);
            call(second, ann);
        } finally {
            first.shutdownNow();
            second.shutdownNow();
        }
        Await.await("closed connections still count", () -> metric("weirlog_user_connections", "ann") == 0);
    }

    @Test
    void kafkasProducerConnectsOnceThereIsRoom() throws Exception {
        var channel = connect();
        call(channel, user("carol", 1));
        try (var producer = KafkaClients.producer(node, Logged.scram("SCRAM-SHA-256", "carol", "secret"))) {
            var sent = new FutureTask<>(() -> producer.send(new ProducerRecord<>("orders", "v".repeat(50_000)))
                    .get());
            Thread.startVirtualThread(sent);
            Await.await("it does not try again", () -> metric("weirlog_user_refusals_total", "carol") >= 2);
            limit("carol", 5);
            sent.get();
        } finally {
            channel.shutdownNow();
        }
        assertTrue(metric("weirlog_user_received_bytes_total", "carol") > 50_000);
    }

    @Test
    void metricsCountAUsersTrafficAndAreNotShownToTeams() throws Exception {
        var token = user("dave", 10);
        var subject = new QuotaSubject(Optional.of(QuotaSubject.Part.named("dave")), Optional.empty());
        var access = node.client().admin().access();
        access.alterQuota(subject, Map.of(QuotaKey.BYTES_WRITTEN_PER_SECOND, 80_000.0), Set.of());
        access.alterCapacityQuota(
                new CapacitySubject.Topics("ord"), Map.of(CapacityKey.PARTITIONS, 7L), Set.of(), Optional.of("dave"));
        try (var client = WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .token(token)
                .build()) {
            try (var producer = client.producer()) {
                producer.send(io.weirlog.client.ProducerRecord.of("orders", "v".repeat(100_000)))
                        .get();
            }
        }
        double received = metric("weirlog_user_received_bytes_total", "dave");
        assertTrue(received > 100_000 && received < 110_000, () -> received + " bytes");
        assertEquals(200, get("/v1/topics/orders/records?partition=0", token).statusCode());
        Await.await(() -> metric("weirlog_user_sent_bytes_total", "dave") > 100_000);
        Await.await(() -> metric("weirlog_user_requests_total", "dave") >= 2);
        Await.await(() -> metric("weirlog_user_throttled_seconds_total", "dave") > 0);
        Await.await(
                "the prefix has no rows",
                () -> metric("weirlog_quota_limit", "dave") == 7 && metric("weirlog_quota_used", "dave") == 1);
        assertEquals(403, get("/metrics", token).statusCode());
    }
}
