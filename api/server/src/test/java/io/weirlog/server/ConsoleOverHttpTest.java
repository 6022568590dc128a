package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.http.HttpPort;
import io.weirlog.v1.AppendRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two brokers: the first gives everything over HTTP, the second only lets people watch.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ConsoleOverHttpTest {
    private static final int WIRE_BYTES_MAX = 150_000;

    private final HttpClient client = HttpClient.newHttpClient();
    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 2, 1)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_MASK, "iban, secret");
        cluster.with(1, NodeKeys.HTTP_RECORDS_ENABLE, "true").start(1, 2);
        cluster.node(1).createTopic("orders", 4, Map.of());
    }

    @AfterAll
    void stop() {
        cluster.close();
        client.close();
    }

    private HttpResponse<String> send(int node, String path, HttpRequest.Builder request) throws Exception {
        var port = cluster.node(node).node.httpPort().orElseThrow();
        var built = request.uri(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30))
                .build();
        return client.send(built, BodyHandlers.ofString());
    }

    private HttpResponse<String> get(int node, String path) throws Exception {
        return send(node, path, HttpRequest.newBuilder());
    }

    private HttpResponse<String> post(int node, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body));
        return send(node, path, request);
    }

    /// Calls broker 1 with JSON that has single quotes.
    private HttpResponse<String> tryCall(String name, String request) throws Exception {
        return post(1, "/v1/" + name, request.replace('\'', '"'));
    }

    private JsonObject call(String name, String request) throws Exception {
        return ok(tryCall(name, request));
    }

    private static JsonObject ok(HttpResponse<String> response) {
        assertEquals(200, response.statusCode(), response::body);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    /// Repeats a search while it lacks a partition, because broker 1 waits only a second for the other leader.
    private JsonObject search(String path) throws Exception {
        return search(path, _ -> true);
    }

    private JsonObject search(String path, Predicate<JsonObject> isWhole) throws Exception {
        var last = new AtomicReference<>(new JsonObject());
        await(() -> path + " answers " + last.get(), () -> {
            var response = get(1, path);
            if (response.statusCode() == 503) {
                return false;
            }
            var page = ok(response);
            last.set(page);
            return !page.has("errors") && isWhole.test(page);
        });
        return Objects.requireNonNull(last.get());
    }

    /// Also repeats a search that has used up its two seconds.
    private JsonObject searchToEnd(String path) throws Exception {
        return search(path, page -> page.get("at_end").getAsBoolean());
    }

    private static void assertRefused(int status, String part, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response::body);
        assertTrue(response.body().contains(part), response::body);
    }

    private static List<String> texts(JsonObject json, String array, String field) {
        return StreamSupport.stream(json.getAsJsonArray(array).spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .map(one -> one.get(field).getAsString())
                .toList();
    }

    @Test
    void theContractIsThereInJson() throws Exception {
        var topic = ok(post(1, "/v1/AdminService/DescribeTopic", "{\"name\": \"orders\"}"));
        assertEquals(
                4, topic.getAsJsonObject("topic").getAsJsonArray("partitions").size());
        assertRefused(404, "UNKNOWN_TOPIC", post(1, "/v1/AdminService/DescribeTopic", "{\"name\": \"nowhere\"}"));
        assertRefused(400, "nmae", post(1, "/v1/AdminService/DescribeTopic", "{\"nmae\": \"orders\"}"));
        assertRefused(405, "POST", get(1, "/v1/AdminService/DescribeTopic"));
        assertRefused(404, "/v1/ lists", post(1, "/v1/AdminService/Describe", "{}"));
        // Records have their own addresses, where fields are masked.
        assertRefused(404, "/v1/ lists", post(1, "/v1/ConsumerService/Fetch", "{}"));
    }

    @Test
    void theBrokerParsesUnits() throws Exception {
        var topic = "{'name': 'units', 'configs': {'segment.bytes': '64MiB'}";
        assertEquals(
                "{\"segment.bytes\":\"67108864\"}",
                call("AdminService/CreateTopic", topic + ", 'validate_only': true}")
                        .get("parsed_configs")
                        .toString());
        assertTrue(call("AdminService/CreateTopic", topic + "}").toString().contains("\"67108864\""));
        var change = "{'name': 'units', 'set_configs': {'retention.ms': '30d'}";
        assertEquals(
                "{\"retention.ms\":\"2592000000\"}",
                call("AdminService/AlterTopic", change + ", 'validate_only': true}")
                        .get("parsed_configs")
                        .toString());
        assertTrue(call("AdminService/AlterTopic", change + "}").toString().contains("\"2592000000\""));
        assertRefused(400, "30d", tryCall("AdminService/AlterTopic", change + ", 'lenient_configs': true}"));
        assertRefused(400, "30GiB", tryCall("AdminService/AlterTopic", change.replace("30d", "30GiB") + "}"));

        call(
                "QueueService/CreateQueue",
                "{'queue': 'units', 'settings': {'lease': '5m', 'backoff': '250ms', 'maxBackoff': '1.5s'}}");
        var settings = call("QueueService/DescribeQueue", "{'queue': 'units'}").getAsJsonObject("settings");
        assertEquals(
                List.of("300s", "0.250s", "1.500s"),
                Stream.of("lease", "backoff", "max_backoff")
                        .map(name -> settings.get(name).getAsString())
                        .toList());
        call(
                "QueueService/CreateQueue",
                "{'queue': 'spaced', 'topics': [{'topic': 'units'}], 'settings': {'lease': '45 s'}}");
        assertTrue(call("QueueService/DescribeQueue", "{'queue': 'spaced'}")
                .toString()
                .contains("\"lease\":\"45s\""));
        assertRefused(
                400,
                "must be a duration with its unit",
                tryCall("QueueService/AlterQueue", "{'queue': 'units', 'settings': {'lease': '30'}}"));
    }

    @Test
    void theClusterHasAName() throws Exception {
        call("SettingsService/AlterSettings", "{'set': {'cluster.name': 'staging'}}");
        await(() ->
                post(2, "/v1/ClusterService/DescribeCluster", "{}").body().contains("\"cluster_name\":\"staging\""));
    }

    @Test
    void aBrokersShareOfTheTopicsIsMeasured() throws Exception {
        call(
                "AdminService/CreateTopic",
                "{'name': 'share_both', 'replicas': [{'broker_ids': [1, 2]}, {'broker_ids': [2, 1]}]}");
        call("AdminService/CreateTopic", "{'name': 'share_one', 'replicas': [{'broker_ids': [1]}]}");
        write("share_both", 0, "only broker 1 leads this");
        var ofBroker = "{'name_contains': 'share_', 'broker_id': %d}";
        await(() -> call("AdminService/MeasureTopics", ofBroker.formatted(1))
                .getAsJsonObject("sum")
                .has("offsets"));
        var second = call("AdminService/MeasureTopics", ofBroker.formatted(2));
        assertEquals(List.of("share_both"), texts(second, "topics", "topic"));
        assertEquals(List.of("1"), texts(second, "topics", "led_partitions"));
        assertEquals(List.of("0"), texts(second, "topics", "followed_partitions"));
        assertFalse(second.getAsJsonObject("sum").has("offsets"), second::toString);
        assertFalse(call("ClusterService/DescribeHistory", "{'broker_id': 2}").has("incomplete"));
        assertRefused(404, "3", tryCall("AdminService/MeasureTopics", ofBroker.formatted(3)));
        assertRefused(404, "3", tryCall("ClusterService/DescribeHistory", "{'broker_id': 3}"));

        call("GroupsService/CommitOffsets", "{'group_id': 'sharing', 'offsets': [{'topic': 'share_one'}]}");
        assertTrue(texts(call("AdminService/MeasureTopics", "{}"), "topics", "topic")
                .getFirst()
                .startsWith("__"));
        var names = texts(call("AdminService/MeasureTopics", "{'internal_last': true}"), "topics", "topic");
        assertTrue(!names.getFirst().startsWith("__") && names.getLast().startsWith("__"), names::toString);
    }

    @Test
    void theTrashIsRestoredInOneAnswer() throws Exception {
        cluster.node(1).createTopic("mistaken", 1, Map.of());
        ok(post(1, "/v1/topics/mistaken/records", "{\"records\": [{\"value\": \"kept\"}]}"));
        ok(post(1, "/v1/AdminService/DeleteTopic", "{\"name\": \"mistaken\"}"));
        var request = "{\"topic\": \"mistaken\"}";
        await(() -> post(2, "/v1/TrashService/ListTrash", request).body().contains("\"complete\":true"));

        assertRefused(404, "lists", post(2, "/v1/TrashService/RestoreTrash", request));
        var responses = ok(post(1, "/v1/TrashService/RestoreTrash", request)).getAsJsonArray("responses");
        assertTrue(responses.asList().getLast().toString().contains("\"RESTORE_STATE_RESTORED\""), responses::toString);
        await(() -> get(1, "/v1/topics/mistaken/records?partition=0").body().contains("kept"));
        assertRefused(404, "nothing of topic", post(1, "/v1/TrashService/RestoreTrash", request));
        ok(post(1, "/v1/AdminService/DeleteTopic", "{\"name\": \"mistaken\", \"erase\": true}"));
    }

    @Test
    void whoMayOnlyWatchChangesNothing() throws Exception {
        var all = ok(get(1, "/v1/"));
        assertTrue(all.get("records").getAsBoolean());
        assertTrue(all.get("calls").toString().contains("AdminService/DeleteTopic"));
        var watching = ok(get(2, "/v1/"));
        assertFalse(watching.get("records").getAsBoolean());
        for (var call : watching.getAsJsonArray("calls")) {
            assertTrue(
                    call.getAsString()
                            .matches("(Admin|Balance|Cluster|Consumer|Groups|Queue|Quorum|Recovery|Settings"
                                    + "|Transaction)Service/(Check|Describe|Fetch|List|Measure|Plan)[A-Za-z]+"
                                    + "|SchemaService/(Check|Get|List|LookUp)[A-Za-z]+|TrashService/ListTrash"
                                    + "|AccessService/WhoAmI"),
                    call::getAsString);
        }
        ok(post(2, "/v1/ClusterService/CheckHealth", "{}"));
        assertRefused(404, "lists", post(2, "/v1/AdminService/DeleteTopic", "{\"name\": \"orders\"}"));
        assertRefused(404, "lists", post(2, "/v1/AccessService/ListUsers", "{}"));
        assertRefused(404, "http.records.enable", get(2, "/v1/topics/orders/search"));
    }

    @Test
    void recordsOfAllPartitionsAreSearched() throws Exception {
        cluster.node(1).createTopic("searched", 3, Map.of("retention.ms", "-1"));
        for (int partition = 0; partition < 3; partition++) {
            ok(post(1, "/v1/topics/searched/records", """
                {"partition": %1$d, "records": [
                  {"key": "k%2$d", "value": "old", "timestamp": "2026-01-0%2$dT00:00:00Z"},
                  {"key": "k%2$d", "value": "{\\"iban\\": \\"AT61\\", \\"to\\": [{\\"secret\\": 1}], \\"sum\\": 5}",
                   "timestamp": "2026-02-0%2$dT00:00:00Z", "headers": [{"key": "secret", "value": "x"}]}]}\
                """.formatted(partition, partition + 1)));
        }
        var newest = search("/v1/topics/searched/search?max_records=2");
        assertEquals(List.of("k2", "k3"), texts(newest, "records", "key"));
        assertFalse(newest.toString().contains("AT61"));
        assertTrue(newest.toString().contains("\\\"sum\\\":5"), newest::toString);
        assertFalse(newest.toString().contains("\"value\":\"x\""));
        assertEquals("0:2,1:2,2:2", newest.get("next").getAsString());
        assertTrue(newest.get("at_end").getAsBoolean());

        var since = searchToEnd("/v1/topics/searched/search?from=2026-01-03T00:00:00Z");
        assertEquals(List.of("k3", "k1", "k2", "k3"), texts(since, "records", "key"));
        var filtered = searchToEnd("/v1/topics/searched/search?from=earliest&key=k2&value=old");
        assertEquals(List.of("old"), texts(filtered, "records", "value"));
        assertEquals(6, filtered.get("scanned_records").getAsInt());
        // Nobody finds out by a search what is masked.
        assertTrue(texts(search("/v1/topics/searched/search?value=AT61"), "records", "value")
                .isEmpty());
        assertTrue(texts(search("/v1/topics/searched/search?from=2&partitions=0-1"), "records", "value")
                .isEmpty());
    }

    @Test
    void withoutARegistryRecordsStayRaw() throws Exception {
        assertFalse(ok(get(1, "/v1/")).get("schemas").getAsBoolean());
        cluster.node(1).createTopic("framed", 1, Map.of());
        ok(post(1, "/v1/topics/framed/records", "{\"records\": [{\"value\": {\"base64\": \"AAAAAAH/\"}}]}"));
        var found = search("/v1/topics/framed/search?from=earliest&decode=json");
        assertTrue(found.get("decode_error").getAsString().contains("schemas.port"), found::toString);
        assertTrue(found.toString().contains("AAAAAAH/"), found::toString);
    }

    @Test
    void aSearchGoesOnWhereItEnded() throws Exception {
        cluster.node(1).createTopic("followed", 2, Map.of());
        for (int i = 0; i < 5; i++) {
            write("followed", i % 2, "r" + i);
        }
        var first = search("/v1/topics/followed/search?from=earliest&max_records=3");
        assertEquals(3, first.getAsJsonArray("records").size());
        assertFalse(first.get("at_end").getAsBoolean());
        var second = searchToEnd(
                "/v1/topics/followed/search?next=" + first.get("next").getAsString());
        assertEquals(2, second.getAsJsonArray("records").size());
        var next = second.get("next").getAsString();
        var waiting = client.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
                                + cluster.node(1).node.httpPort().orElseThrow()
                                + "/v1/topics/followed/search?wait=20s&next=" + next))
                        .build(),
                BodyHandlers.ofString());
        write("followed", 1, "new");
        assertEquals(List.of("new"), texts(ok(waiting.join()), "records", "value"));
        assertRefused(400, "previous response", get(1, "/v1/topics/followed/search?next=x"));
        assertRefused(400, "0 to 1", get(1, "/v1/topics/followed/search?partitions=2"));
        assertRefused(400, "2026-01-31", get(1, "/v1/topics/followed/search?from=yesterday"));
    }

    /// Returns the keys of all pages of a search from the newest records, in sorted order.
    private List<String> keysBackwards(String path) throws Exception {
        var page = search(path);
        var keys = new ArrayList<>(texts(page, "records", "key"));
        while (page.get("older_offsets").getAsLong() > 0) {
            page = search(path + "&previous=" + page.get("previous").getAsString());
            keys.addAll(texts(page, "records", "key"));
        }
        return keys.stream().sorted().toList();
    }

    @Test
    void aBackwardSearchFindsEachMatchOnceWhateverItsTime() throws Exception {
        cluster.node(1).createTopic("shuffled", 3, Map.of("retention.ms", "-1"));
        var random = new Random(1);
        var wanted = new TreeSet<String>();
        for (int partition = 0; partition < 3; partition++) {
            var records = new ArrayList<Map<String, String>>();
            for (int i = 0; i < 20 + partition * 600; i++) {
                var key = partition + "-" + i;
                var failed = (i == 0 || random.nextInt(60) == 0) && wanted.add(key);
                var time = Instant.ofEpochSecond(1_700_000_000 + random.nextInt(50));
                records.add(Map.of("key", key, "value", failed ? "{state :Failed}" : "", "timestamp", time.toString()));
            }
            ok(post(
                    1,
                    "/v1/topics/shuffled/records",
                    new Gson().toJson(Map.of("partition", partition, "records", records))));
        }
        var search = "/v1/topics/shuffled/search?max_records=7&value=state:+failed";
        assertEquals(List.copyOf(wanted), keysBackwards(search + "&match=loose"));
        assertEquals(List.of(), keysBackwards(search));
        assertRefused(400, "exact or loose", get(1, search + "&match=any"));
        assertRefused(400, "not with both", get(1, search + "&next=0:0&previous=0:0"));
    }

    /// The first window has more bytes than a search may read.
    @Test
    void aBackwardSearchGetsThroughLargeRecords(@TempDir Path folder) throws Exception {
        var shared = cluster;
        try (var own = new TestCluster(folder, 1, 1)) {
            cluster = own.with(NodeKeys.HTTP_PORT, "0").with(NodeKeys.HTTP_RECORDS_ENABLE, "true");
            own.start(1);
            own.node(1).createTopic("heavy", 1, Map.of());
            var value = ByteString.copyFromUtf8("x".repeat(900_000));
            for (int i = 10; i < 60; i++) {
                var request = AppendRequest.newBuilder().setTopic("heavy");
                request.getRecordsBuilder()
                        .addRecordsBuilder()
                        .setKey(ByteString.copyFromUtf8("k" + i))
                        .setValue(value);
                assertTrue(own.node(1)
                        .producer()
                        .append(request.build())
                        .getResults(0)
                        .hasAppended());
            }
            assertEquals(List.of("k19", "k29", "k39", "k49", "k59"), keysBackwards("/v1/topics/heavy/search?key=9"));
        } finally {
            cluster = shared;
        }
    }

    /// What the first partitions have fills an answer of the broker several times.
    @Test
    void largePartitionsHideNoOthers() throws Exception {
        cluster.node(1).createTopic("uneven", 6, Map.of());
        var large = "x".repeat(900_000);
        for (var partition : List.of(0, 0, 0, 1, 2, 3)) {
            write("uneven", partition, large);
        }
        write("uneven", 4, "wanted");
        write("uneven", 5, "wanted too");
        var found = searchToEnd("/v1/topics/uneven/search?from=earliest&value=wanted");
        assertEquals(List.of("wanted", "wanted too"), texts(found, "records", "value"));
        assertEquals(8, found.get("scanned_records").getAsInt());
        // An offset that only one of them has.
        assertEquals(
                List.of(large), texts(search("/v1/topics/uneven/search?from=2&max_records=1"), "records", "value"));
    }

    /// Where the search goes on has then more characters than an address may have.
    @Test
    void aSearchGoesOnInHundredsOfPartitions() throws Exception {
        var positions = new StringBuilder("0:0");
        for (int partition = 1; partition < 1000; partition++) {
            positions.append(",").append(partition).append(":123456789");
        }
        var answer = post(1, "/v1/topics/orders/search", "{\"next\": \"" + positions + "\", \"max_records\": 5}");
        assertEquals(0, ok(answer).getAsJsonArray("records").size());
        assertRefused(
                400, "previous response", post(1, "/v1/topics/orders/search", "{\"next\": \"" + positions + ",x\"}"));
        assertRefused(400, "nxet", post(1, "/v1/topics/orders/search", "{\"nxet\": \"0:0\"}"));
    }

    /// As the test in the browser opens one, to press "Abort".
    @Test
    void anOpenTransactionIsAborted() throws Exception {
        var id = "{\"transactional_id\": \"payments\"}";
        var transaction = ok(post(1, "/v1/TransactionService/InitTransactions", id));
        transaction.remove("coordinator");
        transaction.addProperty("transactional_id", "payments");
        ok(post(1, "/v1/GroupsService/CommitOffsets", """
            {"group_id": "paying", "offsets": [{"topic": "orders", "next_offset": "0"}], "transaction": %s}\
            """.formatted(transaction)));
        var open = ok(post(1, "/v1/TransactionService/ListTransactions", "{}"));
        assertEquals(List.of("TRANSACTION_STATE_OPEN"), texts(open, "transactions", "state"));
        assertEquals(
                List.of("TRANSACTION_OPEN"), texts(ok(get(1, "/v1/explain/transaction/payments")), "findings", "kind"));
        ok(post(1, "/v1/TransactionService/AbortTransaction", id));
        await("the transaction to be aborted", () -> {
            var listed = ok(post(1, "/v1/TransactionService/ListTransactions", "{}"));
            return texts(listed, "transactions", "state").equals(List.of("TRANSACTION_STATE_ABORTED"));
        });
    }

    private void write(String topic, int partition, String value) throws Exception {
        ok(post(
                1,
                "/v1/topics/" + topic + "/records",
                "{\"partition\": %d, \"records\": [{\"value\": \"%s\"}]}".formatted(partition, value)));
    }

    @Test
    void brokersTellOfDisksAndClientsAndTraffic() throws Exception {
        var disks = ok(post(2, "/v1/ClusterService/ListDirectories", "{}")).getAsJsonArray("directories");
        assertEquals(2, disks.size());
        for (var disk : disks) {
            assertTrue(disk.getAsJsonObject().get("usable_bytes").getAsLong() > 0, disk::toString);
        }
        // TestNode has a connection of gRPC to each broker.
        var clients = ok(post(2, "/v1/ClusterService/ListClients", "{\"broker_id\": 1}"));
        assertEquals("client", texts(clients, "clients", "listener").getFirst());
        assertRefused(404, "3", post(2, "/v1/ClusterService/ListClients", "{\"broker_id\": 3}"));

        cluster.node(1).createTopic("busy", 4, Map.of());
        for (int partition = 0; partition < 4; partition++) {
            write("busy", partition, "x".repeat(1000));
        }
        await("the busiest topic to be the first", () -> {
            var measured = ok(post(2, "/v1/AdminService/MeasureTopics", "{\"order\": \"TOPIC_ORDER_WRITTEN\"}"));
            var first = measured.getAsJsonArray("topics").get(0).getAsJsonObject();
            return first.get("topic").getAsString().equals("busy")
                    && first.get("size_bytes").getAsLong() > 4000
                    && first.get("records_written_per_second").getAsDouble() > 0;
        });
        var one = ok(post(2, "/v1/AdminService/MeasureTopics", "{\"name_contains\": \"us\", \"page_size\": 1}"));
        assertEquals(List.of("busy"), texts(one, "topics", "topic"));
        assertEquals(1, one.get("total").getAsInt());
        assertEquals(4, one.getAsJsonObject("sum").get("partitions").getAsInt());

        // Others that have a topic's name in theirs, and come before it in the alphabet, do not hide it.
        cluster.node(1).createTopic("a-busy-one", 1, Map.of());
        var named = ok(post(2, "/v1/AdminService/MeasureTopics", "{\"name_contains\": \"Busy\", \"page_size\": 2}"));
        assertEquals(List.of("a-busy-one", "busy"), texts(named, "topics", "topic"));
        var exact = ok(post(2, "/v1/AdminService/MeasureTopics", "{\"name_contains\": \"busy\", \"page_size\": 1}"));
        assertEquals(List.of("busy"), texts(exact, "topics", "topic"));
    }

    /// A topic may have ten thousand, of which a page shows a hundred.
    @Test
    void someOfATopicsPartitionsCanBeDescribed() throws Exception {
        var page = ok(post(
                        2,
                        "/v1/AdminService/DescribeTopic",
                        "{\"name\": \"orders\", \"skip_partitions\": 1, \"max_partitions\": 2}"))
                .getAsJsonObject("topic");
        assertEquals(List.of("1", "2"), texts(page, "partitions", "partition"));
        assertEquals(4, page.get("partition_count").getAsInt());
        var none = ok(post(2, "/v1/AdminService/DescribeTopic", "{\"name\": \"orders\", \"max_partitions\": 0}"));
        assertFalse(none.getAsJsonObject("topic").has("partitions"));
        assertRefused(
                400,
                "at least 0",
                post(2, "/v1/AdminService/DescribeTopic", "{\"name\": \"orders\", \"skip_partitions\": -1}"));
    }

    @Test
    void configsHaveAMeaning() throws Exception {
        var configs = ok(post(2, "/v1/AdminService/ListTopicConfigs", "{}")).getAsJsonArray("configs");
        var retention = StreamSupport.stream(configs.spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .filter(one -> one.get("key").getAsString().equals("retention.ms"))
                .findFirst()
                .orElseThrow();
        assertEquals("604800000", retention.get("default_value").getAsString());
        assertEquals("a whole number of at least -1", retention.get("allowed").getAsString());
        assertTrue(retention.get("description").getAsString().startsWith("How long records are kept"));
    }

    @Test
    void theConsoleHoldsTheBrowserToItself() throws Exception {
        var page = get(2, "/console/");
        assertEquals(200, page.statusCode());
        assertEquals("gzip", page.headers().firstValue("Content-Encoding").orElse(""));
        assertEquals(
                "text/html; charset=utf-8",
                page.headers().firstValue("Content-Type").orElse(""));
        var policy = page.headers().firstValue("Content-Security-Policy").orElse("");
        assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
        assertFalse(policy.contains("unsafe"), policy);
        var tag = page.headers().firstValue("ETag").orElseThrow();
        assertEquals(
                304,
                send(2, "/console/", HttpRequest.newBuilder().header("If-None-Match", tag))
                        .statusCode());
        var entry = get(2, "/");
        assertEquals(302, entry.statusCode());
        assertEquals("console/", entry.headers().firstValue("Location").orElse(""));
        for (var missing : List.of("js/nothing.js", "../JsonApi.class", "%2e%2e/x.js", "js/../js/app.js", "js")) {
            assertEquals(404, get(2, "/console/" + missing).statusCode(), missing);
        }
        assertEquals(405, post(2, "/console/", "{}").statusCode());
    }

    /// Whoever opens the console again asks for one file, and not for forty.
    @Test
    void itsFilesStayInTheBrowser() throws Exception {
        var request = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + cluster.node(2).node.httpPort().orElseThrow() + "/console/"))
                .build();
        var page = client.send(request, BodyHandlers.ofInputStream());
        assertEquals("no-cache", page.headers().firstValue("Cache-Control").orElse(""));
        var html = new String(new GZIPInputStream(page.body()).readAllBytes(), StandardCharsets.UTF_8);
        var script = Pattern.compile("src=\"([0-9a-f]{16})/(js/app.js)\"").matcher(html);
        assertTrue(script.find(), html);
        assertFalse(html.contains("\"js/"), html);
        var found = get(2, "/console/" + script.group(1) + "/" + script.group(2));
        assertEquals(200, found.statusCode());
        assertTrue(found.headers().firstValue("Cache-Control").orElse("").endsWith("immutable"));
        // A page of another version, as during an upgrade.
        var older = get(2, "/console/0123456789abcdef/js/app.js");
        assertEquals(200, older.statusCode());
        assertEquals("no-cache", older.headers().firstValue("Cache-Control").orElse(""));
    }

    /// A phone's connection may be slow.
    @Test
    void allOfTheConsoleIsSmall() throws Exception {
        var folder = Path.of(HttpPort.class.getResource("console").toURI());
        var files = new ArrayList<>(List.of("lib/preact.js", "lib/uplot.js", "lib/uplot.css"));
        try (var found = Files.walk(folder)) {
            found.filter(Files::isRegularFile)
                    .forEach(file -> files.add(folder.relativize(file).toString()));
        }
        assertTrue(files.size() > 20, files::toString);
        long bytes = 0;
        for (var file : files) {
            var page = get(2, "/console/" + file);
            assertEquals(200, page.statusCode(), file);
            bytes += page.headers().firstValueAsLong("Content-Length").orElseThrow();
        }
        assertTrue(bytes < WIRE_BYTES_MAX, "the console has " + bytes + " bytes");
        // The browser asks for all of them at once, instead of finding one behind the other.
        var page = Files.readString(folder.resolve("index.html"));
        for (var file : files) {
            assertTrue(file.endsWith(".html") || page.contains('"' + file + '"'), file);
        }
    }

    @Test
    void itCanBeSwitchedOff(@TempDir Path folder) throws Exception {
        try (var quiet =
                new TestCluster(folder, 1, 1).with(NodeKeys.HTTP_PORT, "0").with(NodeKeys.CONSOLE_ENABLE, "false")) {
            quiet.start(1);
            var port = quiet.node(1).node.httpPort().orElseThrow();
            for (var path : List.of("/", "/console/", "/v1/")) {
                var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build();
                assertEquals(404, client.send(request, BodyHandlers.ofString()).statusCode(), path);
            }
        }
    }
}
