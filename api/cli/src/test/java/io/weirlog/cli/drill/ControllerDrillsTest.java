package io.weirlog.cli.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ControllerDescription;
import io.weirlog.metadata.ratis.RaftLogFile;
import io.weirlog.server.config.NodeKeys;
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

/// One controller loses its log or a part of it.
@Tag("slow")
class ControllerDrillsTest extends DrillBase {
    private static final String LOST_DISK = "guides/controllers.md#when-a-controllers-disk-is-lost";
    private static final String DAMAGED_LOG = "guides/controllers.md#when-its-log-is-damaged";
    private static final String DATA = "weirlog-data";

    @Test
    @Drill(of = LOST_DISK, runs = "controller remove")
    void aDiskIsLostWhileAnotherControllerLags() throws Exception {
        begin(cluster(3, 3));
        nodes.stop(2);
        topics.create(ORDERS, Map.of(), 3, 1);
        topics.write(ORDERS, 0, 10);
        nodes.stop(3);
        moveAway(dataDir(3));

        var started = launch(3);
        nodes.start(2);
        operator.awaitSuccess("controller remove");
        started.join();

        assertThirdVotes();
    }

    @Test
    @Drill(of = "guides/controllers.md#when-a-controller-comes-back-from-an-older-copy")
    @Drill(
            of = LOST_DISK,
            runs = {"metadata set-aside", "controller remove", "controller add"})
    void anOlderCopyReturnsWithAListThatDoesNotNameIt() throws Exception {
        begin(cluster(3, 3));
        topics.create(ORDERS, Map.of(), 3, 1);
        topics.write(ORDERS, 0, 5);
        var copy = copyOf(3);
        topics.write(ORDERS, 5, 10);
        var address = controllers().getLast().address();
        nodes.stop(3);
        replace(dataDir(3), copy);
        nodes.withControllers(2).with(3, NodeKeys.ROLES, "broker,controller");

        operator.run("metadata set-aside", DATA, dataDir(3));
        var started = launch(3);
        operator.awaitSuccess("controller remove");
        operator.awaitSuccess("controller add", "node-3:7173", address);
        started.join();

        nodes.withControllers(3);
        assertThirdVotes();
    }

    @Test
    @Drill(
            of = "guides/controllers.md#when-controllers-disagree",
            runs = {"metadata hash", "metadata hash weirlog-data", "metadata dump", "metadata export"})
    @Drill(of = DAMAGED_LOG, runs = "metadata repair weirlog-data")
    @Drill(of = LOST_DISK, runs = "controller remove")
    void aControllerWithADamagedLogIsExaminedAndReplaced() throws Exception {
        begin(cluster(3, 3));
        topics.create(ORDERS, Map.of(), 3, 1);
        topics.write(ORDERS, 0, 10);
        operator.run("metadata hash");
        var state = nodes.node(3).client().controllers().hash();
        assertContains(
                operator.run("metadata hash weirlog-data", DATA, dataDir(3), "120000", state.index()), state.hash());
        var logged = stopThirdWithATopicInItsLog();
        assertContains(operator.run("metadata export", DATA, dataDir(3)), ORDERS);
        var metadata = dataDir(3).resolve("metadata");
        for (var file : find(metadata, "log_*")) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(logged)) {
                damage(file, logged);
            }
        }

        assertRefusesToStart(3, "damaged");
        assertEquals(
                1,
                operator.attempt("metadata repair weirlog-data", DATA, dataDir(3))
                        .code());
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
    @Drill(
            of = DAMAGED_LOG,
            runs = {"metadata repair --dry-run", "metadata repair weirlog-data"})
    void theOnlyControllersLogIsTornWhileTheBrokersRun() throws Exception {
        begin(cluster(3, 1));
        topics.create(ORDERS, Map.of(), 1);
        topics.write(ORDERS, 0, 10);
        assertEquals(
                1,
                operator.attempt("metadata repair weirlog-data", DATA, dataDir(1))
                        .code(),
                "it runs");
        // Half an entry lies in space that was preallocated with zeros.
        stopFirstAndAppend(new byte[] {100, 8, 1, 16, 9, 42, 42});
        nodes.start(1);
        // The first bytes of a write are missing, so the rest may as well be a damaged entry.
        stopFirstAndAppend(new byte[] {0, 0, 0, 16, 9, 42, 42});

        operator.run("metadata repair --dry-run", DATA, dataDir(1));
        assertRefusesToStart(1, "weirlog metadata repair");
        operator.run("metadata repair weirlog-data", DATA, dataDir(1));
        operator.run("metadata repair weirlog-data", DATA, dataDir(1));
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
