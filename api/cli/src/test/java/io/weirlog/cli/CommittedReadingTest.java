package io.weirlog.cli;

import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.server.StreamProbe;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.RecordForm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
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
    private static final String UNCOMMITTED = " --isolation read_uncommitted";
    private static final Duration POLL = Duration.ofMillis(10);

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
        createOpen("open");
    }

    private void createOpen(String topic) {
        node.create(topic, 1);
        commit(topic, "a", 2);
        begin(topic, "u");
        node.append(topic, 0, "p");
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

    private static List<String> values(List<ConsumerRecord> records) {
        return records.stream().map(record -> record.valueText().orElseThrow()).toList();
    }

    @Test
    void consumeLeavesOutAbortedRecordsUnlessItIsAskedForThem() {
        assertEquals(List.of("a", "b", "c"), consume("ended"));
        assertEquals(List.of("a", "b", "x", "y", "c", "z"), consume("ended" + UNCOMMITTED));
        assertEquals(List.of("a", "u", "p"), consume("open" + UNCOMMITTED));
    }

    @Test
    void consumeSaysThatItWaitsForAnOpenTransaction() throws Exception {
        var topic = "waiting";
        createOpen(topic);
        try (var logged = LogLines.collect()) {
            var lines = CompletableFuture.supplyAsync(() -> run("consume " + topic + " --timeout 0s"));
            var notice = "open transaction at offset 2 of " + topic + "-0";
            Await.await(
                    "consume waits or ends",
                    () -> lines.isDone() || !logged.containing(notice).isEmpty());
            abort(topic, 5);
            assertEquals(List.of("a", "p"), lines.get());
            logged.only(notice);
        }
    }

    @Test
    void aConsumerHasNotCaughtUpBehindAnOpenTransaction() {
        createOpen("behind");
        var partition = new PartitionRef("behind", 0);
        var records = new ArrayList<ConsumerRecord>();
        try (var logged = LogLines.collect();
                var consumer = node.client()
                        .consumer(ConsumerOptions.builder().topic("behind").build())) {
            while (!consumer.caughtUp()
                    && logged.containing("open transaction at offset 2 of behind-0")
                            .isEmpty()) {
                records.addAll(consumer.poll(POLL));
            }
            assertEquals(List.of("a"), values(records));
            assertFalse(consumer.caughtUp(partition));
            consumer.seek(partition, StartAt.latest());
            assertEquals(OptionalLong.of(2), consumer.position(partition), "a seek must not pass undecided records");

            abort("behind", 5);
            while (!consumer.caughtUp()) {
                records.addAll(consumer.poll(POLL));
            }
            assertEquals(List.of("a", "p"), values(records));
        }
    }

    @Test
    void aMemberAndALookupNeedNoOption() {
        var records = new ArrayList<ConsumerRecord>();
        var options = GroupOptions.builder("plain").topic("ended").build();
        try (var member = node.client().groupConsumer(options)) {
            while (!member.caughtUp()) {
                records.addAll(member.poll(POLL));
            }
        }
        assertEquals(List.of("a", "b", "c"), values(records));
        var end = node.client().admin().listOffsets("open", StartAt.latest()).getFirst();
        assertEquals(OptionalLong.of(2), end.offset());
    }

    @Test
    void generatedStubsNeedNoLevel() {
        var fetched = node.consumer().fetch(fetchOf("ended", 0, 0).build()).getPartitions(0);
        assertEquals(
                List.of(0L, 2L, 7L),
                fetched.getRecords().getRecordsList().stream()
                        .map(ConsumedRecord::getOffset)
                        .toList());
    }

    /// A client that names no level may not know that it would have to filter encoded batches.
    @Test
    void encodedBatchesHaveNoAbortedRecordsUnlessTheLevelIsNamed() throws Exception {
        var request = fetchOf("ended", 0, 0).setForm(RecordForm.RECORD_FORM_BATCHES);
        var fetched = node.consumer().fetch(request.build()).getPartitions(0);
        assertEquals(List.of(0L, 2L, 7L), dataBatches(fetched.getBatches()));
        assertEquals(11, fetched.getNextOffset());

        var responses = new StreamProbe<ConsumeResponse>();
        var requests = ConsumerServiceGrpc.newStub(node.channel).consume(responses);
        requests.onNext(openConsume(
                readerOf("ended").setForm(RecordForm.RECORD_FORM_BATCHES).setCredit(creditOf(100, 1 << 20))));
        var streamed = new ArrayList<Long>();
        for (long next = 0; next < 11; ) {
            var batch = responses.next(ConsumeResponse::hasBatch).getBatch();
            streamed.addAll(dataBatches(batch.getBatches()));
            next = batch.getNextOffset();
        }
        requests.onCompleted();
        assertEquals(List.of(0L, 2L, 7L), streamed);

        request.setIsolation(Isolation.ISOLATION_READ_COMMITTED);
        var named = node.consumer().fetch(request.build()).getPartitions(0);
        assertEquals(List.of(0L, 2L, 4L, 7L, 9L), dataBatches(named.getBatches()));
        assertEquals(2, named.getAbortedTransactionsCount());
    }

    /// Returns the base offsets of the batches that are no markers.
    private static List<Long> dataBatches(ByteString batches) throws MalformedBatchException {
        var offsets = new ArrayList<Long>();
        for (var rest = new CheckedBatches(batches.asReadOnlyByteBuffer(), 0, Long.MAX_VALUE); rest.hasNext(); ) {
            var batch = rest.next();
            if (!batch.isControl()) {
                offsets.add(batch.baseOffset());
            }
        }
        return offsets;
    }

    @Test
    void lastCountsRecords() {
        assertEquals(List.of("x", "y", "c", "z"), consume("ended --last 4" + UNCOMMITTED));
        assertEquals(List.of("y", "c", "z"), consume("ended --last 3" + UNCOMMITTED));
        assertEquals(List.of("b", "c"), consume("ended --last 2"));
        assertEquals(List.of("a", "b", "c"), consume("ended --last 4"));
        assertEquals(List.of("a"), consume("open --last 1 --max-records 1"));
    }

    @Test
    void aGroupCommitsItsPositionButNothingUnprinted() {
        assertEquals(List.of("a"), consume("ended --group readers --max-records 1"));
        assertEquals(List.of("b", "c"), consume("ended --group readers"));
        assertEquals(11, described("readers").getCommitted().getNextOffset());

        at("ended", 9);
        assertEquals(List.of(), run("consume ended --group at-ended"));
        assertEquals(11, described("at-ended").getCommitted().getNextOffset());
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
    void httpReadsCommittedRecordsUnlessItIsAskedForAll() throws Exception {
        assertEquals(
                6,
                values(get("ended/records?partition=0&isolation=read_uncommitted"))
                        .size());
        assertEquals(List.of("a", "b", "c"), values(get("ended/records?partition=0")));
        var latest = get("open/records?partition=0&offset=latest");
        assertEquals(2, latest.get("next_offset").getAsLong());

        assertEquals(List.of("b", "c"), values(get("ended/search?max_records=2")));
        var open = get("open/search?from=earliest");
        assertEquals(List.of("a"), values(open));
        assertTrue(open.get("at_end").getAsBoolean());
    }

    @Test
    void httpReadsZonesWithoutAColon() throws Exception {
        assertEquals(
                3, values(get("ended/search?from=2001-01-31T12:00:00%2B0000")).size());
    }
}
