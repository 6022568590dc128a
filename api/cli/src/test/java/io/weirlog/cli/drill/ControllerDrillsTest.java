package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ControllerDescription;
import io.weirlog.metadata.ratis.RaftLogFile;
import io.weirlog.server.config.ControllerKeys;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Controllers lose their logs or a part of them.
@Tag("slow")
class ControllerDrillsTest extends LocalDrill {
    private static final String LOST_DISK = "runbooks/node-down.md#replace-the-controller";
    private static final String DAMAGED_LOG = "runbooks/node-down.md#repair-the-log-of-the-only-controller";
    private static final String DATA = "/var/lib/weirlog";
    private static final String REPAIR = "metadata repair " + DATA;

    @Test
    @Drill(of = "runbooks/node-down.md#symptoms", runs = "explain cluster")
    @Drill(of = LOST_DISK, withOutput = true)
    void anOlderCopyReturnsWithAListThatDoesNotNameIt() throws Exception {
        begin(cluster(3, 3));
        topics.create(ORDERS, Map.of(), 3, 1);
        topics.write(ORDERS, 0, 5);
        var copy = copyOf(3);
        topics.write(ORDERS, 5, 10);
        var address = controllers().getLast().address();
        nodes.stop(3);
        replace(dataDir(3), copy);
        nodes.with(3, ControllerKeys.CONTROLLER_QUORUM, "1@" + Bundles.host(1) + ",2@" + Bundles.host(2));

        operator.showing(dataDir(3), DATA);
        operator.awaitOutput("explain cluster", "1 of 3 controllers are unreachable or far behind: 3.");
        operator.step("metadata set-aside", DATA, dataDir(3));
        var started = launch(3);
        operator.awaitStep("controller remove", "are now");
        operator.awaitStep("controller add", "are now", "node-3:7173", address);
        started.join();

        ControllerList.awaitThree(operator, topics.client());
        assertThirdVotes();
    }

    @Test
    @Drill(
            of = "runbooks/node-down.md#the-controllers-disagree",
            runs = {"metadata hash", "metadata dump", "metadata export"},
            withOutput = true)
    @Drill(of = DAMAGED_LOG, runs = REPAIR)
    @Drill(of = LOST_DISK, runs = "controller remove")
    void aControllerWithADamagedLogIsExaminedAndReplaced() throws Exception {
        begin(cluster(3, 3));
        topics.create(ORDERS, Map.of(), 3, 1);
        topics.write(ORDERS, 0, 10);
        operator.run("metadata hash");
        var state = nodes.node(3).client().controllers().hash();
        operator.showing(state.index() + " " + state.hash(), "120000 " + state.hash())
                .varying("\\b\\p{XDigit}{" + state.hash().length() + "}\\b");
        assertContains(operator.step("metadata hash", DATA, dataDir(3), "120000", state.index()), state.hash());
        var logged = stopThirdWithATopicInItsLog();
        assertContains(operator.run("metadata export", DATA, dataDir(3)), ORDERS);
        var metadata = dataDir(3).resolve("metadata");
        for (var file : find(metadata, "log_*")) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(logged)) {
                damage(file, logged);
            }
        }

        assertRefusesToStart(3, "damaged");
        assertEquals(1, operator.attempt(REPAIR, DATA, dataDir(3)).code());
        moveAway(metadata);
        var started = launch(3);
        operator.awaitSuccess("controller remove");
        started.join();

        assertThirdVotes();
    }

    /// An election closes the log's segment, which the snapshot at a stop then deletes. So this may take several stops.
    private String stopThirdWithATopicInItsLog() throws Exception {
        for (int attempt = 0; attempt < 5; attempt++) {
            var topic = "logged-" + attempt;
            topics.create(topic, Map.of(), 1);
            nodes.stop(3);
            if (operator.run("metadata dump", DATA, dataDir(3)).contains(topic)) {
                return topic;
            }
            launch(3).join();
        }
        throw new AssertionError("no dump shows the topic that was created last");
    }

    @Test
    @Drill(of = DAMAGED_LOG, runs = REPAIR, withOutput = true)
    void theOnlyControllersLogIsTornWhileTheBrokersRun() throws Exception {
        begin(cluster(3, 1));
        topics.create(ORDERS, Map.of(), 1);
        topics.write(ORDERS, 0, 10);
        assertEquals(1, operator.attempt(REPAIR, DATA, dataDir(1)).code(), "it runs");
        // Half an entry lies in space that was preallocated with zeros.
        stopFirstAndAppend(new byte[] {100, 8, 1, 16, 9, 42, 42});
        nodes.start(1);
        // The first bytes of a write are missing, so the rest may as well be a damaged entry.
        stopFirstAndAppend(new byte[] {0, 0, 0, 16, 9, 42, 42});

        operator.showing(dataDir(1), DATA).varying("\\d+ bytes at \\d+").varying("(?<=log_inprogress_)\\d+");
        operator.step("metadata repair --dry-run", DATA, dataDir(1));
        assertRefusesToStart(1, "weirlog metadata repair");
        operator.step(REPAIR, DATA, dataDir(1));
        operator.run(REPAIR, DATA, dataDir(1));
        nodes.start(1);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    private void stopFirstAndAppend(byte[] bytes) throws IOException {
        nodes.stop(1);
        var last = Collections.max(
                find(dataDir(1).resolve("metadata"), "log_*"), Comparator.comparingLong(RaftLogFile::firstIndex));
        try (var file = new RandomAccessFile(last.toFile(), "rw")) {
            file.seek(RaftLogFile.read(last).end());
            file.write(Arrays.copyOf(bytes, 4096));
        }
    }

    /// Without node 1, the quorum needs the vote of node 3, and the topic needs its replica.
    private void assertThirdVotes() throws Exception {
        await(() -> controllers().stream().filter(one -> !one.joining()).count() == 3);
        assertRecovered();
        nodes.stop(1);
        topics.assertContinues(ORDERS, 0, 10);
    }

    private List<ControllerDescription> controllers() {
        return topics.client().controllers().describe().controllers();
    }
}
