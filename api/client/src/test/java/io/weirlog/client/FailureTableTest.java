package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Holds the client to the table that classifies failures for all libraries.
class FailureTableTest {
    private static JsonObject table() throws IOException {
        return JsonParser.parseString(Files.readString(Path.of("../conformance/failures.json")))
                .getAsJsonObject();
    }

    @Test
    void reasonsAreRetriedAsListed() throws IOException {
        table().getAsJsonObject("reasons").asMap().forEach((name, rule) -> {
            var problem = Problems.problem(Status.Code.ABORTED, ErrorReason.valueOf("ERROR_REASON_" + name), "");
            assertEquals(
                    Set.of("retry", "lookup").contains(rule.getAsString()),
                    RetryPolicy.DEFAULT.isRetriable(problem),
                    name);
        });
    }

    @Test
    void statusesAreClassifiedAsListed() throws IOException {
        for (var element : table().getAsJsonArray("statuses")) {
            var row = element.getAsJsonObject();
            var info = ErrorInfo.newBuilder()
                    .setDomain(Problems.DOMAIN)
                    .setReason(row.get("reason").getAsString());
            if (row.has("metadata")) {
                row.getAsJsonObject("metadata")
                        .asMap()
                        .forEach((key, value) -> info.putMetadata(key, value.getAsString()));
            }
            var status = com.google.rpc.Status.newBuilder()
                    .setCode(Status.Code.valueOf(row.get("code").getAsString()).value())
                    .addDetails(Any.pack(info.build()));
            if (row.has("retry_delay_ms")) {
                var delay = ToProto.duration(
                        Duration.ofMillis(row.get("retry_delay_ms").getAsLong()));
                status.addDetails(
                        Any.pack(RetryInfo.newBuilder().setRetryDelay(delay).build()));
            }
            check(row, StatusProto.toStatusRuntimeException(status.build()));
        }
    }

    /// Missing TLS files fail no call, because the client keeps the last ones: see `RenewedCertificateTest`.
    static Stream<String> situations() throws IOException {
        return table().getAsJsonObject("situations").keySet().stream()
                .filter(name -> !name.equals("tls-files-missing"));
    }

    @ParameterizedTest
    @MethodSource("situations")
    void situationsAreClassifiedAsListed(String name) throws IOException {
        check(
                table().getAsJsonObject("situations").getAsJsonObject(name),
                assertThrows(StatusRuntimeException.class, () -> provoke(name)));
    }

    /// nginx and HAProxy end a call in these ways when its broker dies after the response has begun.
    @ParameterizedTest
    @CsvSource({
        "INTERNAL, RST_STREAM closed stream. HTTP/2 error code: INTERNAL_ERROR",
        "CANCELLED, RST_STREAM closed stream. HTTP/2 error code: CANCEL",
        "INTERNAL, Received unexpected EOS on empty DATA frame from server",
        "INTERNAL, Encountered end-of-stream mid-frame"
    })
    void aResponseThatIsCutShortCountsAsABrokenConnection(Status.Code code, String text) throws IOException {
        check(
                table().getAsJsonObject("situations").getAsJsonObject("connection-broken"),
                code.toStatus().withDescription(text).asRuntimeException());
    }

    @Test
    void aFailedPutHasAnOutcome() {
        try (var broker = InMemoryBroker.start();
                var client = WeirlogClient.connect(broker.address())) {
            var failure = assertThrows(
                    WeirlogException.class, () -> client.queues().put(List.of(ProducerRecord.of("q", "v"))));
            assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED), failure.outcome());
        }
    }

    private static void provoke(String name) {
        var broker = InMemoryBroker.start();
        var address = Address.parse(broker.address());
        var given = name.equals("foreign-learned-address") ? Address.parse("127.0.0.1:1") : address;
        var login = ClientLogin.token(() -> name.equals("token-function-fails") ? "" : "token");
        var timeout = Duration.ofSeconds(20);
        try (var connections = new Connections(new ClientConfig(
                List.of(given),
                false,
                true,
                false,
                "test",
                timeout,
                timeout,
                1 << 20,
                Optional.empty(),
                Optional.of(login),
                Tracing.OFF))) {
            var channel = connections.channel(address);
            switch (name) {
                case "connection-broken" ->
                    throw Status.UNAVAILABLE
                            .withDescription("Network closed for unknown reason")
                            .asRuntimeException();
                case "no-answer" -> throw Status.DEADLINE_EXCEEDED.asRuntimeException();
                case "http-413" ->
                    throw Status.UNKNOWN
                            .withDescription("HTTP status code 413\ninvalid content-type: text/html")
                            .asRuntimeException();
                case "http-502" ->
                    throw Status.UNAVAILABLE
                            .withDescription("HTTP status code 502")
                            .asRuntimeException();
                case "connection-refused" -> broker.close();
                case "message-too-large" -> {
                    var unused = AdminServiceGrpc.newBlockingStub(channel)
                            .createTopic(CreateTopicRequest.newBuilder()
                                    .setName("x".repeat(InMemoryBroker.REQUEST_BYTES_MAX))
                                    .build());
                }
                case "foreign-learned-address", "foreign-given-address" -> {
                    connections.cluster().learn(given, new ClusterIdentity.Cluster("first", ""));
                    // A broker checks the cluster only for the methods that it has, and this one has no queues.
                    var unused = AdminServiceGrpc.newBlockingStub(channel)
                            .createTopic(CreateTopicRequest.getDefaultInstance());
                }
                case "unknown-method", "token-function-fails" -> {}
                default -> throw new AssertionError("no case for " + name);
            }
            var unused = QueueServiceGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance());
        } finally {
            broker.close();
        }
    }

    private static void check(JsonObject row, StatusRuntimeException failure) {
        var problem = WeirlogException.explain("a put", failure);
        var about = row + ": " + problem;
        assertEquals(
                row.get("retry").getAsBoolean(),
                RetryPolicy.DEFAULT.isRetriable(problem) || UnaryCalls.isSilence(problem),
                about);
        assertEquals(
                "APPEND_OUTCOME_" + row.get("outcome").getAsString(),
                CallFailures.outcome(problem, failure).name(),
                about);
        if (row.has("reasons")) {
            assertTrue(
                    row.getAsJsonArray("reasons").asList().stream()
                            .anyMatch(reason ->
                                    problem.getReason().name().equals("ERROR_REASON_" + reason.getAsString())),
                    about);
        }
    }
}
