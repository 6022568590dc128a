package io.weirlog.server.explain;

import static io.weirlog.server.explain.Scene.LATER;
import static io.weirlog.server.explain.Scene.ONE;
import static io.weirlog.server.explain.Scene.ORDERS;
import static io.weirlog.server.explain.Scene.THREE;
import static io.weirlog.server.explain.Scene.TWO;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.explain.finding.Since;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TroubleTimesTest {
    private final Scene scene = new Scene(Map.of());

    /// Somebody may choose the replicas, and one that is out of service is not in sync from the start.
    @Test
    void aNewPartitionLacksAReplicaSinceItWasMade() {
        scene.outOfService(THREE).ofPartitions(2, Optional.of(ONE), ONE, TWO);
        assertEquals(
                Optional.of(Since.exactly(LATER)),
                scene.snapshot().times().outOfSync(new TopicPartition(ORDERS.topicId(), 1), THREE));
    }

    @Test
    void whatIsOverIsForgotten() {
        scene.becomes(Optional.of(ONE), ONE).becomes(Optional.of(ONE), ONE, TWO, THREE);
        assertEquals(Optional.empty(), scene.snapshot().times().outOfSync(ORDERS, TWO));
        assertEquals(List.of(), Explanations.partition(scene.snapshot(), ORDERS).findings());
    }

    @Test
    void aBrokerThatCorrectsItsAddressesHasNotStartedAgain() {
        scene.corrects(TWO).corrects(TWO).corrects(TWO);
        assertEquals(
                List.of(),
                Explanations.cluster(scene.snapshot(), List.of(), 0, List.of(), LATER)
                        .findings());
    }
}
