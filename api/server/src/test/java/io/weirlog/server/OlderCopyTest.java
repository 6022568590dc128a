package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.common.BrokerId;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A broker comes back first, with an older copy of its whole folder. Node 1 is the controller and stays.
@Tag("slow")
@Timeout(200)
class OlderCopyTest {
    private static final String TOPIC = "orders";
    private static final int RESTORED = 2;
    private static final int COMPLETE = 3;

    @TempDir
    private Path folder;

    @Test
    void theCopyWaitsForTheCompleteReplicaAndCatchesUp() throws IOException {
        try (var cluster = new TestCluster(folder, 3, 1).startAll()) {
            cluster.node(1).client().admin().createTopic(new NewTopic(TOPIC, 3, 2, Map.of("min.insync.replicas", "2")));
            var number = IntStream.range(0, 3)
                    .filter(each -> !partition(cluster, 1, each).replicas().contains(new BrokerId(1)))
                    .findFirst()
                    .orElseThrow();
            var data = folder.resolve("node-" + RESTORED);
            cluster.node(1).write(TOPIC, number, 0, 5);
            cluster.stop(RESTORED);
            copy(data, folder.resolve("copy"));
            cluster.start(RESTORED);
            awaitInSync(cluster, number);
            cluster.node(1).write(TOPIC, number, 5, 10);

            cluster.stop(COMPLETE);
            cluster.stop(RESTORED);
            Files.move(data, folder.resolve("lost"));
            Files.move(folder.resolve("copy"), data);
            cluster.start(RESTORED);
            assertEquals(Optional.empty(), partition(cluster, RESTORED, number).leader());

            cluster.start(COMPLETE);
            awaitInSync(cluster, number);
            cluster.stop(COMPLETE);
            await(() -> partition(cluster, RESTORED, number)
                    .leader()
                    .filter(leader -> leader.broker().value() == RESTORED)
                    .isPresent());
            await(() ->
                    cluster.node(RESTORED).fetch(TOPIC, number, 0).getRecords().getRecordsCount() == 10);
            assertEquals(
                    IntStream.range(0, 10).mapToObj(Integer::toString).toList(),
                    cluster.node(RESTORED).values(TOPIC, number));
        }
    }

    private static void awaitInSync(TestCluster cluster, int number) {
        await(() -> partition(cluster, RESTORED, number).inSyncReplicas().size() == 2);
    }

    private static PartitionDescription partition(TestCluster cluster, int asked, int number) {
        return cluster.node(asked)
                .client()
                .admin()
                .describeTopic(TOPIC)
                .partitions()
                .get(number);
    }

    static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
