package io.weirlog.cli.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(100)
class ArchiveStatusTest {
    private static Console run(TestCluster cluster, String command) {
        return Console.runWithInput(
                "a\nb\n", (command + " -b " + cluster.node(1).clientAddress()).split(" "));
    }

    private static void awaitOutput(TestCluster cluster, String command, String pattern) {
        await(
                () -> pattern + " in " + run(cluster, command),
                () -> Pattern.compile(pattern)
                        .matcher(run(cluster, command).out())
                        .find());
    }

    @Test
    void aFlushStoresANewTopicAndFailsIfNoTopicIsArchived(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 1, 1)
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())) {
            cluster.start(1);
            run(cluster, "topic create t").succeeded();
            run(cluster, "topic create plain -c remote.storage.enable=false").succeeded();
            run(cluster, "produce t").succeeded();

            var flushed = run(cluster, "archive flush").succeeded();
            assertTrue(flushed.err().contains("the backup has no records of 1 topic"), flushed::toString);
            awaitOutput(cluster, "archive status t", "\n *0 +0 +2 ");

            run(cluster, "topic delete t --yes").succeeded();
            var empty = run(cluster, "archive flush");
            assertTrue(empty.code() == 1 && empty.err().contains("no topic is archived"), empty::toString);
        }
    }

    @Test
    void aMissingMountAndABrokerWithoutAStoreAreExplained(@TempDir Path folder) throws Exception {
        var store = folder.resolve("store");
        try (var cluster = new TestCluster(folder, 2, 1)
                .with(1, ArchiveKeys.ARCHIVE_URL, store.toString())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")) {
            cluster.start(1);
            assertEquals(
                    0,
                    run(cluster, "topic create t -c remote.storage.enable=true").code());
            assertEquals(
                    0,
                    run(cluster, "topic create plain -c remote.storage.enable=false")
                            .code());
            assertTrue(run(cluster, "archive status plain").err().contains("is not archived"));
            assertEquals(0, run(cluster, "produce t").code());
            awaitOutput(cluster, "archive status t", "\n *0 +0 +2 ");

            var unmounted = Files.move(store, folder.resolve("unmounted"));
            Files.createDirectory(store);
            assertEquals(0, run(cluster, "produce t").code());
            awaitOutput(cluster, "archive status", "\n *1 .*lacks this cluster's marker");
            awaitOutput(cluster, "archive status -o json", "\"lag_records\": ?2");
            awaitOutput(cluster, "explain topic t", "The archive of topic t is .* behind");
            awaitOutput(cluster, "explain broker 1", "Broker 1 cannot use the archive's store");
            assertFalse(run(cluster, "explain topic plain").out().contains("archive"));
            assertEquals(0, run(cluster, "cluster health").code());

            // This fails if the broker has written into the empty mount point.
            Files.delete(store);
            Files.move(unmounted, store);
            awaitOutput(cluster, "archive status t", "(?s)\n *1 [^\n]* ok\n.*\nt [^\n]* ok\n.*\n *0 +0 +4 ");
            assertEquals(0, run(cluster, "archive flush").code());
            assertTrue(run(cluster, "archive status").out().contains("would lose at most 0 records."));

            cluster.start(2);
            awaitOutput(cluster, "explain cluster", "(?s)Broker 2 cannot use.*archive.url is not set");
        }
    }
}
