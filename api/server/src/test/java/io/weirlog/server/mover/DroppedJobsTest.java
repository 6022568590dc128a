package io.weirlog.server.mover;

import static io.weirlog.testing.Await.await;

import io.weirlog.client.TrashRestore;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DroppedJobsTest {
    @Test
    void aRestoreNamesTheDroppedJobsButNotTheKeptOnes(@TempDir Path folder) {
        try (var cluster =
                new TestCluster(folder, 1, 1).with(NodeKeys.HTTP_PORT, "0").startAll()) {
            var node = cluster.node(1);
            var queue = SomeQueue.create(node, "jobs");
            var trash = node.client().trash();
            Supplier<String> notes = () -> trash.plan(TrashRestore.of("jobs"), Duration.ofMinutes(1))
                    .notes()
                    .toString();
            queue.put(queue.request(Duration.ofDays(30).toMillis(), "a", "b"));
            await(() -> node.samples("weirlog_delayed_jobs", "jobs").sum() == 2);
            node.client().admin().deleteTopic("jobs");
            await(() -> !notes.get().contains("delayed jobs"));

            trash.empty("jobs");
            node.createTopic("jobs", 1, Map.of());
            node.client().admin().deleteTopic("jobs");
            await(() -> notes.get().contains("do not come back: 2"));
        }
    }
}
