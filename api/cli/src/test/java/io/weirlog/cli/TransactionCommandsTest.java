package io.weirlog.cli;

import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.WriteRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Transactions that were left open at one node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class TransactionCommandsTest extends CommandsBase {
    private static final Path DOCS = Path.of("../../docs/guides/transactions.md");

    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start() throws Exception {
        node = TestNode.start(folder);
        done("topic create orders --partitions 2");
    }

    @Override
    protected String bootstrapServer() {
        return "127.0.0.1:" + node.clientPort();
    }

    private InitTransactionsResponse init(String id) {
        return node.transactions().initTransactions(initRequest(id));
    }

    /// Writes one record and ends nothing.
    private void open(String id) {
        var request = transactionalAppend("orders", TestNode.records("undecided"), id, init(id));
        var appended =
                node.producer().append(request.toBuilder().setPartition(1).build());
        assertTrue(appended.getResults(0).hasAppended(), appended.toString());
    }

    @Test
    void whatWasLeftOpenIsShownAndAborted() {
        open("forgotten");
        var listed = done("transaction list --unfinished");
        assertTrue(listed.lines().anyMatch(line -> line.matches("forgotten +open +20.+Z +\\d+ +\\d+ +1")), listed);
        var text = done("transaction describe forgotten");
        assertTrue(text.startsWith("transaction of forgotten: open"), text);
        assertTrue(text.lines().anyMatch("orders-1"::equals), text);

        var no = withInput("n\n", "transaction abort forgotten");
        assertEquals(1, no.code());
        assertTrue(no.err().endsWith("weirlog: nothing was aborted: answer yes, or use --yes\n"), no.err());
        assertEquals("aborted the transaction of forgotten", done("transaction abort forgotten --yes"));
        var described = JsonParser.parseString(done("transaction describe forgotten -o json"))
                .getAsJsonObject();
        assertEquals("operator", described.get("last_ended_by").getAsString());
        assertTrue(described.get("state").getAsString().startsWith("abort"), described.toString());
        assertEquals(1, run("transaction abort forgotten --yes").code(), "none is open any more");
        assertEquals(1, run("transaction describe nobody").code());
    }

    @Test
    void idleIdsAreDeleted() {
        open("sink-open");
        for (var id : List.of("sink-1", "sink-2", "sink-3", "other")) {
            var _ = init(id);
        }
        assertEquals(1, withInput("n\n", "transaction delete sink-1").code());
        assertEquals("deleted the transactional id sink-1", done("transaction delete sink-1 --yes"));
        assertEquals(1, run("transaction delete sink-1 --yes").code(), "it is gone");
        var all = withInput("y\n", "transaction delete --prefix sink-");
        assertEquals(1, all.code());
        assertTrue(all.out().contains("deleted 2 transactional ids"), all.out());
        assertTrue(all.err().contains("'sink-open' has a transaction in progress"), all.err());
        var left = done("transaction list");
        assertTrue(left.contains("sink-open") && left.contains("other") && !left.contains("sink-2"), left);
        done("transaction abort sink-open --yes");
    }

    /// `LostMarkerTest` has the transactions that this ends.
    @Test
    void aLiveTransactionIsNotAbortedByItsProducerId() {
        open("alive");
        var producerId = JsonParser.parseString(done("transaction describe alive -o json"))
                .getAsJsonObject()
                .get("producer_id")
                .getAsLong();
        var abort = "transaction abort --topic orders --producer-id " + producerId;
        var live = withInput("y\n", abort + " --partition 1");
        assertEquals(1, live.code());
        assertTrue(live.err().contains("'alive' (producer " + producerId + ") is still open"), live.err());
        var elsewhere = run(abort + " --partition 0 --yes");
        assertTrue(elsewhere.err().contains("has no transaction left open in partition 0"), elsewhere.err());
        assertEquals(2, run(abort + " --yes").code(), "no partition");
        assertEquals(2, run(abort + " --partition 1 alive --yes").code(), "both forms");
        assertEquals(2, run("transaction abort --yes").code(), "neither form");
        assertEquals("aborted the transaction of alive", done("transaction abort --yes alive"));
    }

    @Test
    void theRequestOfTheDocsWritesOnce() throws Exception {
        withInput("one\n", "produce orders --partition 0").succeeded();
        done("topic create bills --partitions 1");
        done("topic create mails --partitions 1");
        var command = Files.readAllLines(DOCS).stream()
                .filter(line -> line.endsWith("TransactionService/Write"))
                .findFirst()
                .orElseThrow();
        var request = WriteRequest.newBuilder();
        JsonFormat.parser().merge(command.substring(command.indexOf('{'), command.lastIndexOf('\'')), request);
        for (var repeated : List.of(false, true)) {
            var response = node.transactions().write(request.build());
            assertEquals(repeated, response.getRepeated());
            assertEquals(2, response.getRecordsCount());
        }
        assertEquals("hello", done("consume bills --from earliest --max-records 1"));
    }

    @Test
    void theCommandsOfTheDocsRun() throws Exception {
        var commands = Files.readAllLines(DOCS).stream()
                .filter(line -> line.startsWith("weirlog transaction"))
                .map(line -> line.substring("weirlog ".length()))
                .toList();
        assertTrue(commands.size() >= 3, commands.toString());
        open("billing");
        commands.forEach(this::done);
    }
}
