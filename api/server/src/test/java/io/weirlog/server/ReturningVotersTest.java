package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.SoleVoter;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.node.Node;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.Replicas;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Controllers return with a history that the cluster has lost.
@Tag("slow")
@Timeout(200)
class ReturningVotersTest {
    @TempDir
    private Path folder;

    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(folder, 3, 3)
                .with(RequestKeys.SHUTDOWN_GRACE, "0ms")
                .startAll();
    }

    @AfterEach
    void stop() {
        cluster.close();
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
        OlderCopyTest.copy(folder.resolve("node-3"), folder.resolve("copy"));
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
        await("1 waits", () -> Arrays.toString(waiting.getStackTrace()).contains("NodeMetadata.awaitReady"));
        cluster.start(2, 3);
        var refusal = assertThrows(ExecutionException.class, () -> first.get(30, TimeUnit.SECONDS));
        assertTrue(refusal.toString().contains("metadata went back"), refusal::toString);
        cluster.start(1);

        assertRejoined(1);
    }

    private void writeOnFirst() {
        var _ = cluster.node(1)
                .admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName("late")
                        .addReplicas(Replicas.newBuilder().addBrokerIds(1))
                        .build());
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
        var kept = MetadataFiles.open(folder.resolve("node-1/metadata.removed1"));
        assertTrue(kept.replay(OptionalLong.empty()).image().topic("late").isPresent());
    }
}
