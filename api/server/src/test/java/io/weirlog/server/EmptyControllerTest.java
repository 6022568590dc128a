package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.RemoveControllerRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A controller's machine is replaced, and the node starts with an empty disk.
@Tag("slow")
@Timeout(180)
class EmptyControllerTest {
    private static final String REMEDY = "weirlog controller remove 3";

    @Test
    void explainAndHealthNameTheRemedy(@TempDir Path folder) throws Exception {
        try (var cluster = TestCluster.ofThree(folder, "orders", 1)) {
            cluster.stop(3);
            Files.move(folder.resolve("node-3"), folder.resolve("lost"));
            var started = CompletableFuture.runAsync(() -> cluster.start(3), Thread::startVirtualThread);
            var node = cluster.node(1);
            try {
                await(() -> explained(node), () -> explained(node).contains(REMEDY));
                var text = explained(node);
                assertFalse(text.contains("evacuate") || text.contains("unregister") || text.contains("version"), text);
                var problems = node.client().admin().health().problems().toString();
                assertTrue(problems.contains(REMEDY), problems);
                assertEquals(
                        Optional.empty(),
                        node.client().admin().describeNodes().getLast().version());
            } finally {
                var _ = node.quorum()
                        .removeController(RemoveControllerRequest.newBuilder()
                                .setNodeId(3)
                                .build());
                started.get(2, TimeUnit.MINUTES);
            }
            assertFalse(explained(node).contains(REMEDY));
        }
    }

    private static String explained(TestNode node) {
        var request = ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance());
        return ExplainServiceGrpc.newBlockingStub(node.channel)
                .explain(request.build())
                .toString();
    }
}
