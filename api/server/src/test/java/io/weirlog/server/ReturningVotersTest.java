package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.client.NewTopic;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Folders;
import io.weirlog.fixture.FreePorts;
import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.SoleVoter;
import io.weirlog.metadata.quorum.VoterMark;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.node.Node;
import io.weirlog.v1.DescribeQuorumRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Controllers return with a history that the cluster has lost, or without a part of their own.
@Tag("slow")
@Timeout(200)
class ReturningVotersTest {
    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(folder, 3, 3)
                .with(RequestKeys.SHUTDOWN_GRACE, "0ms")
                .startAll();
    }

    @Test
    void aFormerMajorityThatStartedFirstStopsAndJoinsTheSurvivor() throws Exception {
        cluster.stop(3);
        writeOnFirst();
        SoleVoter.make(folder.resolve("node-3"), false);

        cluster.start(3);
        for (int id = 1; id <= 2; id++) {
            var failure = cluster.node(id).node.failure().get(30, TimeUnit.SECONDS);
            assertTrue(String.valueOf(failure.getMessage()).contains("metadata went back"), failure::toString);
            cluster.stop(id);
        }
        cluster.start(1, 2);

        assertRejoined(1, 2);
    }

    @Test
    void aVoterWithTheLaterHistoryYieldsAlthoughItStartsFirst() throws Exception {
        cluster.stop(3);
        Folders.copy(folder.resolve("node-3"), folder.resolve("copy"));
        cluster.start(3);
        cluster.stop(2);
        writeOnFirst();
        cluster.stop(1);
        cluster.stop(3);
        Files.move(folder.resolve("node-3"), folder.resolve("lost"));
        Files.move(folder.resolve("copy"), folder.resolve("node-3"));
        cluster.start(2, 3);
        cluster.stop(2);
        cluster.stop(3);

        var first = new FutureTask<>(() -> Node.start(cluster.config(1)));
        var waiting = Thread.ofPlatform().start(first);
        await("1 waits", () -> Arrays.toString(waiting.getStackTrace()).contains("ControllerJoin.awaitReady"));
        cluster.start(2, 3);
        var refusal = assertThrows(ExecutionException.class, () -> first.get(30, TimeUnit.SECONDS));
        assertTrue(refusal.toString().contains("metadata went back"), refusal::toString);
        cluster.start(1);

        assertRejoined(1);
    }

    @Test
    void anOlderCopyAndAnEmptyDiskJoinByThemselves() throws Exception {
        cluster.stop(3);
        Folders.copy(folder.resolve("node-3"), folder.resolve("copy-3"));
        cluster.start(3);
        writeOnFirst();
        // An election would make the others forget what 3 has acknowledged, and it would catch up like any laggard.
        await(() -> "3 returns as a copy within the term of its acknowledgements", Duration.ofMinutes(2), () -> {
            cluster.stop(3);
            putBack(3);
            if (!startsThird()) {
                // The others have answered too late for the comparison at the start.
                cluster.start(3);
            }
            return Files.exists(folder.resolve("node-3/metadata.removed1"));
        });
        assertRejoined(3);

        cluster.stop(2);
        Files.move(folder.resolve("node-2"), folder.resolve("lost"));
        cluster.with(2, ControllerKeys.CONTROLLER_REPLACE_DELAY, "0s").start(2);
        assertRejoined(3);
        cluster.stop(3);
        cluster.node(2).client().admin().createTopic(NewTopic.named("with-the-vote-of-2"));
    }

    /// The comparison at the start finds nobody, because the node's list has wrong ports for that.
    @Test
    void anOlderCopyThatHasStartedRaftStopsWithTheRemedy() throws Exception {
        cluster.stop(3);
        Folders.copy(folder.resolve("node-3"), folder.resolve("copy-3"));
        cluster.start(3);
        var own = cluster.config(3).cluster().controller(new BrokerId(3)).orElseThrow();
        var list = "3@127.0.0.1:" + own.raftPort() + ":" + own.internalPort() + ",9@127.0.0.1:" + FreePorts.next() + ":"
                + FreePorts.next();
        cluster.with(3, ControllerKeys.CONTROLLER_QUORUM, list);
        await(() -> "3 returns as a copy within the term of its acknowledgements", Duration.ofMinutes(2), () -> {
            cluster.stop(3);
            putBack(3);
            return !startsThird();
        });
        assertTrue(VoterMark.SUPERSEDED.isIn(folder.resolve("node-3/metadata")));
    }

    /// The copies are a majority, and the only current voter stands for election long after them.
    @Test
    void twoOlderCopiesDoNotElectEachOtherBesideACurrentVoter() throws Exception {
        cluster.stop(1);
        cluster.with(1, ControllerKeys.CONTROLLER_ELECTION_TIMEOUT_MS, "6000").start(1);
        for (int id = 2; id <= 3; id++) {
            cluster.stop(id);
        }
        for (int id = 2; id <= 3; id++) {
            Folders.copy(folder.resolve("node-" + id), folder.resolve("copy-" + id));
        }
        cluster.start(2, 3);
        writeOnFirst();
        for (int id = 2; id <= 3; id++) {
            cluster.stop(id);
            putBack(id);
        }
        // A leader steps down without its majority, but one with this timeout could outlast the stop of the others.
        await("1 knows no active controller", this::firstKnowsNoneActive);

        cluster.start(2, 3);

        assertRejoined();
        assertFalse(new Backups(cluster.node(3).client()).recovery().getOpen(), "the metadata did not go back");
    }

    private boolean firstKnowsNoneActive() {
        try {
            var view = cluster.node(1).quorum().describeQuorum(DescribeQuorumRequest.getDefaultInstance());
            return !view.hasActiveNodeId();
        } catch (StatusRuntimeException _) {
            return false; // It has relayed the call to a stopped leader.
        }
    }

    /// Returns false if the node stops because it is an older copy.
    private boolean startsThird() {
        try {
            cluster.start(3);
            return true;
        } catch (CompletionException e) {
            assertTrue(e.toString().contains("are an older copy"), e::toString);
            return false;
        }
    }

    private void putBack(int id) throws IOException {
        var data = folder.resolve("node-" + id);
        Files.move(data, Files.createTempDirectory(folder, "replaced").resolve("data"));
        Folders.copy(folder.resolve("copy-" + id), data);
    }

    private void writeOnFirst() {
        var _ = cluster.node(1).admin().createTopic(topicRequestOn("late", 1));
        cluster.node(1).write("late", 0, 0, 2);
    }

    private void assertRejoined(Integer... superseded) throws Exception {
        var third = cluster.node(3);
        await("the records", () -> third.fetch("late", 0, 0).getRecords().getRecordsCount() == 2);
        assertEquals(3, third.client().controllers().describe().controllers().size());
        for (int id = 1; id <= 3; id++) {
            assertFalse(cluster.node(id).node.failure().isDone());
            var aside = folder.resolve("node-" + id + "/metadata.removed1");
            assertEquals(List.of(superseded).contains(id), Files.exists(aside));
        }
        if (List.of(superseded).contains(1)) {
            var kept = MetadataFiles.open(folder.resolve("node-1/metadata.removed1"));
            assertTrue(kept.replay(OptionalLong.empty()).image().topic("late").isPresent());
        }
    }
}
