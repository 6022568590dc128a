package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.testing.Await;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.time.Duration;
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
                var node = cluster.node(id);
                Await.await(
                        "node " + id + " answers quickly",
                        () -> askForNothing(node).compareTo(ANSWER_MAX) < 0);
            }
            for (var i = 0; i < TIMES; i++) {
                var topic = "new-" + i;
                // The fixture's methods would wait until all nodes know the topic.
                cluster.node(i % NODES + 1)
                        .admin()
                        .createTopic(CreateTopicRequest.newBuilder()
                                .setName(topic)
                                .setPartitions(1)
                                .build());
                var other = cluster.node((i + 1) % NODES + 1);
                // The fetch waits for no records. Without `max_wait` it would give the leader only a second to answer.
                var fetch = FetchRequest.newBuilder().setMaxWait(ProtoTimes.duration(20_000));
                fetch.addPartitionsBuilder().setTopic(topic);
                var fetched = other.consumer().fetch(fetch.build()).getPartitions(0);
                assertFalse(fetched.hasProblem(), fetched::toString);
                assertTrue(other.append(topic, 0, "value").getFirst().hasAppended());
            }
        }
    }

    /// Returns the mean time of an answer.
    private static Duration askForNothing(TestNode node) {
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
        return Duration.ofNanos(System.nanoTime() - begunNanos).dividedBy(2 * TIMES);
    }
}
