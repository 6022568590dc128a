package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each node is asked: the active controller, another controller, and one that is a broker only.
@VirtualTime
class UnknownTopicTest {
    private static final int NODES = 3;
    private static final int TIMES = 10;
    /// An answer takes a few messages to the controllers.
    private static final Duration ANSWER_MAX = Duration.ofMillis(500);

    @Test
    @Tag("slow")
    void aWrongNameIsToldAtOnceAndANewOneIsKnownEverywhere() {
        try (var cluster = new VirtualCluster(NODES, 2)) {
            cluster.start(1, 2, 3);
            for (var id = 1; id <= NODES; id++) {
                var each = askForNothing(cluster.node(id));
                assertTrue(each.compareTo(ANSWER_MAX) < 0, "node " + id + " takes " + each);
            }
            for (var i = 0; i < TIMES; i++) {
                var topic = "new-" + i;
                // The fixture's methods would wait until all nodes know the topic.
                cluster.node(i % NODES + 1).admin().createTopic(topicRequest(topic, 1));
                var other = cluster.node((i + 1) % NODES + 1);
                var fetched = other.fetch(topic, 0, 0);
                assertFalse(fetched.hasProblem(), fetched::toString);
                assertTrue(other.append(topic, 0, "value").getFirst().hasAppended());
            }
        }
    }

    /// Returns the mean time of an answer.
    private static Duration askForNothing(VirtualNode node) {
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
