package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import io.weirlog.v1.WriteRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The calls that the console makes to show and manage a cluster.
@Timeout(120)
@Tag("slow")
class ConsoleOverHttpTest extends TwoBrokersOverHttp {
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

    /// Broker 2 serves no records. A marker follows the record of each `Write`.
    @Test
    void aScalerReadsBacklogsFromAnyBroker() throws Exception {
        call("QueueService/CreateQueue", "{'queue': 'scaled'}");
        call("AdminService/CreateTopic", "{'name': 'marked', 'partitions': 1}");
        assertEquals(
                "{\"backlog\":0,\"oldest_seconds\":0}",
                ok(get(2, "/v1/queues/scaled")).toString());
        call("topics/scaled/records", "{'partition': 0, 'records': [{'value': 'a'}, {'value': 'b'}]}");
        call("queues/scaled/take", "{'wait': '20s'}");
        assertEquals(2, ok(get(2, "/v1/queues/scaled")).get("backlog").getAsLong());

        for (int i = 0; i < 3; i++) {
            var write = WriteRequest.newBuilder().setRequestId(ByteString.copyFromUtf8("sixteen bytes: " + i));
            write.addRecordsBuilder().setTopic("marked").addRecordsBuilder().setValue(ByteString.EMPTY);
            var _ = cluster.node(1).transactions().write(write.build());
            var end = "\"high_watermark\":" + 2 * (i + 1);
            await(() -> get(1, "/v1/topics/marked/records?partition=0").body().contains(end));
        }
        var commit = "{'group_id': 'scaling', 'offsets': [{'topic': 'marked', 'next_offset': %d}]}";
        call("GroupsService/CommitOffsets", commit.formatted(0));
        assertEquals(3, ok(get(2, "/v1/groups/scaling")).get("backlog").getAsLong());
        call("GroupsService/CommitOffsets", commit.formatted(5));
        assertEquals(
                "{\"backlog\":0,\"oldest_seconds\":0}",
                ok(get(2, "/v1/groups/scaling")).toString());

        assertRefused(404, "nowhere", get(2, "/v1/queues/nowhere"));
        assertRefused(404, "nobody", get(2, "/v1/groups/nobody"));
        assertRefused(405, "GET", post(2, "/v1/groups/scaling", "{}"));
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
        assertEquals(List.of("payments"), transactionsIn("OPEN"));
        assertEquals(
                List.of("TRANSACTION_OPEN"), texts(ok(get(1, "/v1/explain/transaction/payments")), "findings", "kind"));
        ok(post(1, "/v1/TransactionService/AbortTransaction", id));
        await("the transaction to be aborted", () -> transactionsIn("ABORTED").contains("payments"));
        assertEquals(List.of(), transactionsIn("OPEN"));
    }

    /// Other tests leave committed transactions in this cluster.
    private List<String> transactionsIn(String state) throws Exception {
        var listed = call("TransactionService/ListTransactions", "{'states': ['TRANSACTION_STATE_" + state + "']}");
        return listed.has("transactions") ? texts(listed, "transactions", "transactional_id") : List.of();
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
}
