package io.weirlog.cli;

import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupOffset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands, HTTP and lag on partitions in which not every offset is a record to read.
///
/// ```
/// offset   0  1       2  3       4  5  6      7  8       9  10
/// ended    a  commit  b  commit  x  y  abort  c  commit  z  abort
/// open     a  commit  u, undecided, and then p at 3, in no transaction
/// ```
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class CommittedReadingTest {
    private static final String COMMITTED = " --isolation read_committed";

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = NodeSetup.in(folder)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .start();
        node.create("ended", 1);
        commit("ended", "a", 2);
        commit("ended", "b", 4);
        begin("ended", "x", "y");
        abort("ended", 7);
        commit("ended", "c", 9);
        begin("ended", "z");
        abort("ended", 11);
        node.create("open", 1);
        commit("open", "a", 2);
        begin("open", "u");
        node.append("open", 0, "p");
    }

    private void commit(String topic, String value, long end) {
        try (var producer = node.client().transactions("committing")) {
            producer.run(transaction -> transaction.send(topic, value));
        }
        awaitEnd(topic, end);
    }

    private void begin(String topic, String... values) {
        var producer = node.transactions().initTransactions(initRequest(topic));
        node.producer().append(transactionalAppend(topic, TestNode.records(values), topic, producer));
    }

    private void abort(String topic, long end) {
        run("transaction abort --yes " + topic);
        awaitEnd(topic, end);
    }

    private void awaitEnd(String topic, long end) {
        Await.await("the marker is written", () -> node.fetch(topic, 0, 0).getHighWatermark() == end);
    }

    private List<String> run(String line) {
        return Console.run((line + " -b " + node.clientAddress()).split(" "))
                .succeeded()
                .lines();
    }

    private List<String> consume(String line) {
        return run("consume --timeout 10ms " + line);
    }

    private GroupOffset described(String group) {
        return node.groups()
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(group).build())
                .getOffsets(0);
    }

    private GroupOffset at(String topic, long offset) {
        var refused = node.client()
                .groups()
                .commit("at-" + topic, Map.of(new PartitionRef(topic, 0), GroupPosition.of(offset)));
        assertEquals(Map.of(), refused);
        return described("at-" + topic);
    }

    private JsonObject get(String path) throws Exception {
        var body = HttpCalls.body(200, HttpCalls.request(node.node, "/v1/topics/" + path), "");
        return JsonParser.parseString(body).getAsJsonObject();
    }

    private static List<String> values(JsonObject answer) {
        return answer.getAsJsonArray("records").asList().stream()
                .map(record -> record.getAsJsonObject().get("value").getAsString())
                .toList();
    }

    @Test
    void consumeLeavesOutAbortedAndUndecidedRecordsOnRequest() {
        assertEquals(List.of("a", "b", "x", "y", "c", "z"), consume("ended"));
        assertEquals(List.of("a", "b", "c"), consume("ended" + COMMITTED));
        assertEquals(List.of("a"), consume("open" + COMMITTED));
    }

    @Test
    void lastCountsRecords() {
        assertEquals(List.of("x", "y", "c", "z"), consume("ended --last 4"));
        assertEquals(List.of("y", "c", "z"), consume("ended --last 3"));
        assertEquals(List.of("b", "c"), consume("ended --last 2" + COMMITTED));
        assertEquals(List.of("a", "b", "c"), consume("ended --last 4" + COMMITTED));
        assertEquals(List.of("a"), consume("open --last 1" + COMMITTED));
    }

    @Test
    void aGroupCommitsItsPositionButNothingUnprinted() {
        assertEquals(List.of("a"), consume("ended --group readers --max-records 1"));
        assertEquals(List.of("b", "x", "y", "c", "z"), consume("ended --group readers"));
        assertEquals(11, described("readers").getCommitted().getNextOffset());
        assertEquals(List.of("a", "b", "c"), consume("ended --group careful" + COMMITTED));
        assertEquals(11, described("careful").getCommitted().getNextOffset());
    }

    @Test
    void markersAndAbortedRecordsAreNoLag() {
        Map.of(0, 3, 1, 2, 3, 1, 5, 1)
                .forEach((offset, lag) ->
                        assertEquals((long) lag, at("ended", offset).getLagRecords()));
        var done = at("ended", 8);
        assertEquals(0, done.getLagRecords());
        assertTrue(done.hasLagAge() && done.getLagAge().getSerializedSize() == 0, done::toString);
        var explained = run("explain group at-ended").toString();
        assertTrue(explained.contains("Its lag is 0 records"), explained);
        assertEquals(2, at("open", 1).getLagRecords(), "undecided records may still have to be read");
    }

    @Test
    void gapsAreNoLag() {
        node.create("copy", 1, Map.of("importing", "true", "retention.ms", "-1"));
        try (var copy = node.client().importTo(new PartitionRef("copy", 0), 0)) {
            copy.append(ImportedBatches.of(0, 10, 1_700_000_000_000L, 1, 4));
            copy.flush();
        }
        Map.of(0, 2, 2, 1, 5, 0)
                .forEach((offset, lag) ->
                        assertEquals((long) lag, at("copy", offset).getLagRecords()));
        assertEquals(0, at("copy", 5).getLagAge().getSeconds());
        assertEquals(1, consume("copy --last 1").size());
    }

    @Test
    void httpReadsCommittedRecordsOnRequest() throws Exception {
        assertEquals(6, values(get("ended/records?partition=0")).size());
        assertEquals(List.of("a", "b", "c"), values(get("ended/records?partition=0&isolation=read_committed")));
        var latest = get("open/records?partition=0&offset=latest&isolation=read_committed");
        assertEquals(2, latest.get("next_offset").getAsLong());

        assertEquals(List.of("b", "c"), values(get("ended/search?max_records=2&isolation=read_committed")));
        var open = get("open/search?from=earliest&isolation=read_committed");
        assertEquals(List.of("a"), values(open));
        assertTrue(open.get("at_end").getAsBoolean());
    }

    @Test
    void httpReadsZonesWithoutAColon() throws Exception {
        assertEquals(
                6, values(get("ended/search?from=2001-01-31T12:00:00%2B0000")).size());
    }
}
