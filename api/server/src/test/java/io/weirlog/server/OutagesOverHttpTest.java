package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.replicas;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.Replicas;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What calls over HTTP answer while another node is away. Each of two brokers has one partition of `orders`.
@Timeout(120)
@Tag("slow")
class OutagesOverHttpTest {
    private static final int CONTROLLER = 1;
    private static final int BROKER = 2;

    private final HttpClient client = HttpClient.newHttpClient();
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster =
                new TestCluster(folder, 2, 1).with(NodeKeys.HTTP_PORT, "0").with(NodeKeys.HTTP_RECORDS_ENABLE, "true");
        cluster.start(CONTROLLER, BROKER);
        var _ = cluster.node(CONTROLLER)
                .admin()
                .createTopic(topicRequest("orders", Map.of(), replicas(CONTROLLER), replicas(BROKER)));
    }

    @AfterEach
    void stop() {
        cluster.close();
        client.close();
    }

    private HttpRequest.Builder request(int node, String path) {
        return HttpCalls.request(cluster.node(node).node, path);
    }

    private JsonObject get(int node, String path) throws Exception {
        return send(request(node, path), 200);
    }

    private JsonObject send(HttpRequest.Builder request, int status) throws Exception {
        var response = client.send(request.build(), BodyHandlers.ofString());
        assertEquals(status, response.statusCode(), response::body);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    /// From offset 0 on, the oldest records of the partition would pass for new ones when its leader is back.
    @Test
    void aSearchOfTheNewestInventsNoPositionForAPartitionWithoutALeader() throws Exception {
        cluster.stop(BROKER);
        var newest = get(CONTROLLER, "/v1/topics/orders/search");
        assertEquals("0:0", newest.get("next").getAsString());
        assertEquals(Set.of("1"), newest.getAsJsonObject("errors").keySet());
    }

    /// Whichever broker coordinates them, either the coordinator or a partition is away.
    @Test
    void aBacklogThatIsNotKnownIsNotZero() throws Exception {
        var calls = Map.of(
                "QueueService/CreateQueue", "{'queue': 'jobs', 'topics': [{'topic': 'orders'}]}",
                "GroupsService/CommitOffsets",
                        "{'group_id': 'shop', 'offsets': [{'topic': 'orders'}, {'topic': 'orders', 'partition': 1}]}");
        for (var call : calls.entrySet()) {
            send(
                    request(CONTROLLER, "/v1/" + call.getKey())
                            .header("Content-Type", "application/json")
                            .POST(BodyPublishers.ofString(call.getValue().replace('\'', '"'))),
                    200);
        }
        cluster.stop(BROKER);
        send(request(CONTROLLER, "/v1/queues/jobs"), 503);
        send(request(CONTROLLER, "/v1/groups/shop"), 503);
    }

    @Test
    void theOutcomeOfAnAppendCoversAllItsPartitions() throws Exception {
        var away = Replicas.newBuilder().addBrokerIds(BROKER);
        var _ = cluster.node(CONTROLLER)
                .admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName("away")
                        .addReplicas(away)
                        .addReplicas(away)
                        .build());
        cluster.stop(BROKER);
        await(() ->
                !cluster.node(CONTROLLER).describe("orders").getPartitions(1).hasLeader());
        assertEquals("UNKNOWN", outcomeOfAppend("orders"));
        assertEquals("NOT_APPENDED", outcomeOfAppend("away"));
    }

    /// The results are too large for the trailers of a gRPC error.
    private String outcomeOfAppend(String topic) throws Exception {
        var records = IntStream.range(0, 5_000)
                .mapToObj(i -> "{\"key\": \"key" + i + "\", \"value\": \"x\"}")
                .toList();
        var request = request(CONTROLLER, "/v1/topics/" + topic + "/records")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"records\": " + records + "}"));
        var answer = send(request, 503);
        assertEquals(2, answer.getAsJsonArray("results").size(), answer::toString);
        return answer.getAsJsonObject("error").get("outcome").getAsString();
    }

    @Test
    void explainSaysThatTheControllersAreAway() throws Exception {
        cluster.stop(CONTROLLER);
        for (var subject : List.of("cluster", "broker/" + BROKER)) {
            await("a finding about the controllers", () -> {
                var findings = get(BROKER, "/v1/explain/" + subject).get("findings");
                return findings.toString().contains("NO_ACTIVE_CONTROLLER");
            });
        }
        var summary = get(BROKER, "/v1/explain/broker/" + BROKER).get("summary").getAsString();
        assertTrue(summary.contains("should not be stopped"), summary);
    }
}
