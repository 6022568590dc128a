package io.weirlog.server.grpc.produce;

import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Replicas;
import io.weirlog.wire.Problems;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An append whose records go to two partitions. Broker 1 gets the calls and forwards them, and broker 3 is stopped.
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartialAppendTest {
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();

    @AutoClose
    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 3, 1)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .startAll();
        create("whole", 1, 2);
        create("half", 2, 3);
        create("none", 3, 3);
        cluster.stop(3);
        await(() -> !cluster.node(1).describe("half").getPartitions(1).hasLeader());
    }

    private void create(String topic, int... leaders) {
        var request = CreateTopicRequest.newBuilder().setName(topic);
        IntStream.of(leaders)
                .forEach(id -> request.addReplicas(Replicas.newBuilder().addBrokerIds(id)));
        cluster.node(1).admin().createTopic(request.build());
    }

    /// Returns for each partition whether it has appended its records.
    private List<Boolean> append(String topic, boolean failIfAnyFails) {
        var request = AppendRequest.newBuilder().setTopic(topic).setFailIfAnyFails(failIfAnyFails);
        KEYS.forEach(key -> request.getRecordsBuilder().addRecordsBuilder().setKey(ByteString.copyFromUtf8(key)));
        return cluster.node(1).producer().append(request.build()).getResultsList().stream()
                .map(AppendResult::hasAppended)
                .toList();
    }

    private static void assertNoLeader(String outcome, Problem problem) {
        assertEquals(ErrorReason.ERROR_REASON_NO_LEADER, problem.getReason(), problem::toString);
        assertEquals(outcome, problem.getMetadataOrThrow(Problems.OUTCOME_KEY));
        assertTrue(problem.hasRetryDelay(), problem::toString);
    }

    @Test
    void withoutTheFieldTheCallSucceedsAsInTheReleases() {
        assertEquals(List.of(true, false), append("half", false));
        assertEquals(List.of(false, false), append("none", false));
    }

    @Test
    void theFieldChangesNoSuccess() {
        assertEquals(List.of(true, true), append("whole", true));
    }

    @Test
    void oneFailedPartitionFailsTheCallWithAnUnknownOutcome() {
        var problem = problemOf(() -> append("half", true));
        assertNoLeader("UNKNOWN", problem);
        assertTrue(problem.getMessage().contains("1 of 2 partitions failed"), problem::toString);
        assertFalse(cluster.node(2).values("half", 0).isEmpty());
    }

    @Test
    void aCallThatHasAppendedNothingSaysSo() {
        assertNoLeader("NOT_APPENDED", problemOf(() -> append("none", true)));
    }

    @Test
    void overHttpTheOutcomeCoversAllPartitionsToo() throws Exception {
        assertEquals("UNKNOWN", outcomeOverHttp("half"));
        assertEquals("NOT_APPENDED", outcomeOverHttp("none"));
    }

    private String outcomeOverHttp(String topic) throws Exception {
        var records = KEYS.stream()
                .map(key -> "{\"key\": \"" + key + "\", \"value\": \"x\"}")
                .toList();
        var port = cluster.node(1).node.httpPort().orElseThrow();
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/v1/topics/" + topic + "/records"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"records\": " + records + "}"))
                .build();
        try (var client = HttpClient.newHttpClient()) {
            var response = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertEquals(503, response.statusCode(), response::body);
            var answer = JsonParser.parseString(response.body()).getAsJsonObject();
            assertEquals(2, answer.getAsJsonArray("results").size(), response::body);
            return answer.getAsJsonObject("error").get("outcome").getAsString();
        }
    }
}
