package io.weirlog.simulation.cluster;

import io.weirlog.server.config.RequestKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster with the lowest `max.request.bytes`.
@Tag("slow")
@VirtualTime
class SmallRequestsTest {
    private static final String TOPIC = "orders";

    /// It gets several batches in one message, which is larger than any request.
    @Test
    void aFollowerThatWasAwayCatchesUp() throws Exception {
        try (var cluster = new VirtualCluster(2, 1).with(RequestKeys.MAX_REQUEST_BYTES, "64KiB")) {
            cluster.start(1, 2);
            cluster.createTopic(TOPIC, 1);
            cluster.stop(2);
            for (var i = 0; i < 10; i++) {
                cluster.node(1).append(TOPIC, 0, "x".repeat(50_000));
            }
            cluster.start(2);
            cluster.node(1).awaitInSync(TOPIC, 2);
        }
    }

    @Test
    void aFollowerTakesAStoredBatchAboveItsOwnLimit() throws Exception {
        try (var cluster = new VirtualCluster(2, 1).with(2, RequestKeys.MAX_REQUEST_BYTES, "64KiB")) {
            cluster.start(1, 2);
            cluster.createTopic(TOPIC, 1);
            cluster.stop(2);
            cluster.node(1).append(TOPIC, 0, "x".repeat(900_000));
            cluster.start(2);
            cluster.node(1).awaitInSync(TOPIC, 2);
        }
    }
}
