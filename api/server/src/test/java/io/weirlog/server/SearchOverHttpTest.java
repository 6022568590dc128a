package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.AppendRequest;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How the console searches a topic's records, forwards and backwards.
@Timeout(120)
@Tag("slow")
class SearchOverHttpTest extends TwoBrokersOverHttp {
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

    /// Writes the keys 0 to 1,999 in turn to three partitions, a second apart. A third are refunds.
    private void writeInTurn(String topic) throws Exception {
        cluster.node(1).createTopic(topic, 3, Map.of("retention.ms", "-1"));
        for (int partition = 0; partition < 3; partition++) {
            var records = IntStream.iterate(partition, i -> i < 2_000, i -> i + 3)
                    .mapToObj(i -> Map.of(
                            "key",
                            "" + i,
                            "value",
                            isRefund(i) ? "refund" : "sale",
                            "timestamp",
                            Instant.ofEpochSecond(1_700_000_000 + i).toString()))
                    .toList();
            var body = new Gson().toJson(Map.of("partition", partition, "records", records));
            ok(post(1, "/v1/topics/" + topic + "/records", body));
        }
    }

    private static boolean isRefund(int key) {
        return key / 2 % 3 == 0;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "refund"})
    void partitionsAreMergedByTime(String value) throws Exception {
        writeInTurn("merged" + value);
        var path = "/v1/topics/merged" + value + "/search?max_records=200&value=" + value;
        var page = search(path + "&from=" + Instant.ofEpochSecond(1_700_000_100));
        var keys = new ArrayList<>(texts(page, "records", "key"));
        long scanned = page.get("scanned_records").getAsLong();
        while (!page.get("at_end").getAsBoolean()) {
            page = search(path + "&next=" + page.get("next").getAsString());
            keys.addAll(texts(page, "records", "key"));
            scanned += page.get("scanned_records").getAsLong();
        }
        var wanted = IntStream.range(100, 2_000).filter(i -> value.isEmpty() || isRefund(i));
        assertEquals(wanted.mapToObj(String::valueOf).toList(), keys);
        assertEquals(1_900, scanned);
    }

    @Test
    void aBackwardSearchCountsEachRecordOnce() throws Exception {
        writeInTurn("counted");
        var path = "/v1/topics/counted/search?max_records=50&value=refund";
        var page = search(path);
        long scanned = page.get("scanned_records").getAsLong();
        while (page.get("older_offsets").getAsLong() > 0) {
            assertEquals(2_000, scanned + page.get("older_offsets").getAsLong());
            page = search(path + "&previous=" + page.get("previous").getAsString());
            scanned += page.get("scanned_records").getAsLong();
        }
        assertEquals(2_000, scanned);
    }

    @Test
    void aSearchNamesTheOffsetsThatWereDeletedBeforeIt() throws Exception {
        cluster.node(1).createTopic("shortened", 1, Map.of());
        call("topics/shortened/records", "{'records': [{'value': 'a'}, {'value': 'b'}, {'value': 'c'}]}");
        call("AdminService/DeleteRecords", "{'partitions': [{'topic': 'shortened', 'offset': 2}]}");
        var page = search("/v1/topics/shortened/search?next=0:0");
        assertEquals(List.of("c"), texts(page, "records", "value"));
        assertEquals("2", String.valueOf(page.get("deleted_offsets")));
    }

    @Test
    void aLooseSearchReadsTheEscapesOfJsonButNoMaskedValue() throws Exception {
        cluster.node(1).createTopic("escaped", 1, Map.of());
        var records = List.of(
                Map.of("key", "open", "value", "{\"city\": \"M\\u00fcnchen\\/Ost\"}"),
                Map.of("key", "masked", "value", "{\"secret\": \"M\\u00fcnchen\\/Ost\"}"));
        ok(post(1, "/v1/topics/escaped/records", new Gson().toJson(Map.of("records", records))));
        for (var text : List.of("m%C3%9Cnchen/ost", "M%5Cu00fcnchen")) {
            var found = search("/v1/topics/escaped/search?match=loose&value=" + text);
            assertEquals(List.of("open"), texts(found, "records", "key"), text);
        }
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
}
