package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each node is asked: the active controller, another controller, and one that is a broker only.
@Timeout(120)
class UnknownTopicTest {
    private static final int NODES = 3;
    private static final int TIMES = 10;
    /// Of one answer; it is one of a few messages to controllers, on a busy machine.
    private static final Duration ANSWER_MAX = Duration.ofMillis(500);

    @TempDir
    private Path folder;

    @Test
    @Tag("slow")
    void aWrongNameIsToldAtOnceAndANewOneIsKnownEverywhere() {
        try (var cluster = new TestCluster(folder, NODES, 2)) {
            cluster.start(1, 2, 3);
            for (var id = 1; id <= NODES; id++) {
                askForNothing(cluster.node(id), id);
            }
            for (var i = 0; i < TIMES; i++) {
                var topic = "new-" + i;
                cluster.node(i % NODES + 1).createTopic(topic, 1, Map.of());
                var other = cluster.node((i + 1) % NODES + 1);
                assertFalse(other.fetch(topic, 0, 0).hasProblem());
                assertTrue(other.append(topic, 0, "value").getFirst().hasAppended());
            }
        }
    }

    private static void askForNothing(TestNode node, int id) {
        var begunNanos = System.nanoTime();
        for (var i = 0; i < TIMES; i++) {
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                    node.fetch("nowhere", 0, 0).getProblem().getReason());
            var refused = assertThrows(StatusRuntimeException.class, () -> node.append("nowhere", 0, "value"));
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                    Problems.fromThrowable(refused).getReason());
        }
        var each = Duration.ofNanos(System.nanoTime() - begunNanos).dividedBy(2 * TIMES);
        System.out.printf("node %d tells of a wrong name within %d us%n", id, each.toNanos() / 1_000);
        assertTrue(each.compareTo(ANSWER_MAX) < 0, each::toString);
    }
}
