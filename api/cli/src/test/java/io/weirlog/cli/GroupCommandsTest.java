package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.ManagedChannelBuilder;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.MemberSubscription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Groups of one node; each test has groups of its own, all of them read one topic of two partitions, 50 records each.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class GroupCommandsTest extends CommandsBase {
    private static final Path DOCS = Path.of("../../docs/guides/groups.md");

    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start() throws Exception {
        node = TestNode.start(folder);
        done("topic create orders --partitions 2");
        for (int partition = 0; partition < 2; partition++) {
            var lines = String.join(
                            "\n",
                            IntStream.range(0, 50).mapToObj(i -> "line " + i).toList()) + "\n";
            withInput(lines, "produce orders --partition " + partition).succeeded();
        }
    }

    @Override
    protected String bootstrapServer() {
        return "127.0.0.1:" + node.clientPort();
    }

    private JsonObject described(String group) {
        return JsonParser.parseString(done("group describe " + group + " -o json"))
                .getAsJsonObject();
    }

    private List<Long> lags(String group) {
        return described(group).getAsJsonArray("partitions").asList().stream()
                .map(one -> one.getAsJsonObject().get("lag_records").getAsLong())
                .toList();
    }

    @Test
    @Tag("slow")
    void offsetsAreSetByEveryKindOfPlace() {
        var planned = done("group seek places --topic orders --to 20 --dry-run");
        assertTrue(planned.lines().anyMatch(line -> line.matches("orders-0 +- +20")), planned);
        assertEquals(1, run("group describe places").code(), "a dry run makes no group");
        done("group seek places --topic orders --to 20 --yes");
        assertEquals(List.of(30L, 30L), lags("places"));
        done("group seek places --topic orders --to latest --partition 1 -y");
        assertEquals(List.of(30L, 0L), lags("places"));
        var shifted = done("group seek places --topic orders --shift-by -5 -y");
        assertTrue(shifted.lines().anyMatch(line -> line.matches("orders-1 +50 +45")), shifted);
        assertEquals(List.of(35L, 5L), lags("places"));
        done("group seek places --topic orders --shift-by " + Long.MAX_VALUE + " -y");
        assertEquals(List.of(0L, 0L), lags("places"));
        done("group seek places --topic orders --shift-by " + Long.MIN_VALUE + " -y");
        assertEquals(List.of(50L, 50L), lags("places"));
        done("group seek places --topic orders --to latest -y");
        done("group seek places --topic orders --age 300000d -y");
        assertEquals(List.of(50L, 50L), lags("places"));
        done("group seek places --topic orders --to 2100-01-01T00:00:00Z -y");
        assertEquals(List.of(0L, 0L), lags("places"));
    }

    @Test
    void nothingIsSetOrDeletedWithoutAYes() {
        done("group seek asked --topic orders --to earliest -y");
        var no = withInput("n\n", "group seek asked --topic orders --to latest");
        assertEquals(1, no.code());
        assertTrue(no.err().endsWith("weirlog: nothing was set: answer yes, or use --yes\n"), no.err());
        assertTrue(no.err().lines().anyMatch(line -> line.matches("orders-0 +0 +50")), no.err());
        assertTrue(no.err().contains("The group skips 100 records"), no.err());
        assertEquals(List.of(50L, 50L), lags("asked"));
        assertEquals(1, withInput("n\n", "group delete asked").code());
        assertEquals(
                0,
                withInput("y\n", "group seek asked --topic orders --to latest").code());
        assertEquals(List.of(0L, 0L), lags("asked"));
        assertEquals(
                "deleted group asked",
                withInput("y\n", "group delete asked").out().strip());
        assertEquals(1, run("group describe asked").code());
    }

    @Test
    void aPartitionThatCannotBeMovedStopsTheWholeSeek() {
        done("topic create uneven --partitions 2");
        withInput("one\ntwo\n", "produce uneven --partition 0").succeeded();
        done("group seek partly --topic uneven --to earliest -y");
        for (var answer : List.of(" --yes", " --dry-run", "")) {
            var refused = withInput("y\n", "group seek partly --topic uneven --to 2" + answer);
            assertEquals(1, refused.code());
            assertTrue(refused.err().contains("uneven-1: "), refused.err());
            assertEquals(List.of(2L, 0L), lags("partly"));
        }
        var json = withInput("y\n", "group seek partly --topic uneven --partition 0 --to latest -o json")
                .succeeded();
        assertEquals(1, JsonParser.parseString(json.out()).getAsJsonArray().size(), "nothing but JSON is printed");
    }

    @Test
    void membersAreShownAndProtected() {
        var channel = ManagedChannelBuilder.forTarget("127.0.0.1:" + node.clientPort())
                .usePlaintext()
                .build();
        try {
            GroupsServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .heartbeat(HeartbeatRequest.newBuilder()
                            .setGroupId("alive")
                            .setMemberId("one")
                            .setSubscription(MemberSubscription.newBuilder()
                                    .addTopics("orders")
                                    .setClientId("some-service"))
                            .build());
            var text = done("group describe alive");
            assertTrue(text.startsWith("group alive: "), text);
            assertTrue(text.lines().anyMatch(line -> line.matches("one +- +some-service +\\d+ .*")), text);
            assertTrue(text.lines().anyMatch(line -> line.matches("orders-1 +- +50 +50 +\\d+m?s +one")), text);
            var listed = done("group list");
            assertTrue(
                    listed.lines().anyMatch(line -> line.matches("alive +(stable|reconciling) +1 +1 +\\d+ +\\d+m?s")),
                    listed);
            var refused = run("group delete alive --yes");
            assertEquals(1, refused.code());
            assertTrue(refused.err().contains("member"), refused.err());
            assertEquals(
                    1,
                    run("group seek alive --topic orders --to earliest --yes").code());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void whatIsWrongIsTold() {
        assertEquals(2, run("group seek wrong --topic orders").code());
        assertEquals(
                2,
                run("group seek wrong --topic orders --to latest --shift-by 1").code());
        assertEquals(1, run("group seek wrong --topic nowhere --to latest -y").code());
        assertEquals(
                1,
                run("group seek wrong --topic orders --partition 7 --to latest -y")
                        .code());
        var unknown = run("group delete nobody --yes");
        assertEquals(1, unknown.code());
        assertTrue(unknown.err().startsWith("weirlog: "), unknown.err());
        assertFalse(done("group list -o json").contains("wrong"));
    }

    @Test
    void theCommandsOfTheDocsRun() throws Exception {
        var commands = Files.readAllLines(DOCS).stream()
                .filter(line -> line.startsWith("weirlog group"))
                .map(line -> line.substring("weirlog ".length()))
                .toList();
        assertTrue(commands.size() >= 5, commands.toString());
        done("group seek readers --topic orders --to latest --yes");
        commands.forEach(this::done);
    }
}
