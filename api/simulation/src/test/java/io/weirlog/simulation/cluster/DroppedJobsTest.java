package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.TrashRestore;
import io.weirlog.server.mover.SomeQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@VirtualTime
class DroppedJobsTest {
    @Test
    void aRestoreNamesTheDroppedJobsButNotTheKeptOnes() {
        try (var cluster = new VirtualCluster(1, 1).startAll()) {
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
