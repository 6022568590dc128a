package io.weirlog.server.explain;

import static io.weirlog.server.explain.Scene.LATER;
import static io.weirlog.server.explain.Scene.ONE;
import static io.weirlog.server.explain.Scene.ORDERS;
import static io.weirlog.server.explain.Scene.TWO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.v1.FindingKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Of a large cluster in trouble the answer is as short as that of a small one, and has the cause in it.
class ManyFindingsTest {
    private static final int PARTITIONS = 10_000;
    private static final int LOOKED_AT = 200;

    @Test
    void theMissingBrokerIsToldBesideThousandsOfPartitionsWithoutALeader() {
        var scene = new Scene(Map.of())
                .ofPartitions(PARTITIONS, Optional.empty(), TWO)
                .outOfService(TWO);
        var troubled = PartitionCauses.inTrouble(scene.snapshot().image());
        assertEquals(PARTITIONS, troubled.size());
        var looked = troubled.subList(0, LOOKED_AT);
        var explained = Explanations.cluster(scene.snapshot(), looked, PARTITIONS - LOOKED_AT, List.of(), LATER);
        var kinds = explained.findings().stream()
                .map(finding -> FindingTexts.of(finding).kind())
                .toList();
        assertEquals(
                List.of(FindingKind.FINDING_KIND_BROKER_OUT_OF_SERVICE, FindingKind.FINDING_KIND_NO_LEADER),
                kinds.subList(0, 2));
        assertEquals(1, explained.roots().size());
        assertTrue(kinds.size() <= 50, kinds::toString);
        // The findings, and the partitions that nobody looked at.
        assertTrue(explained.leftOut() >= PARTITIONS - LOOKED_AT, explained.leftOut() + " are left out");
    }

    @Test
    void aBrokerWithThousandsOfReplicasBehindSaysHowManyMore() {
        var scene = new Scene(Map.of()).ofPartitions(PARTITIONS, Optional.of(ONE), ONE);
        var looked = IntStream.range(0, LOOKED_AT)
                .mapToObj(partition -> new TopicPartition(ORDERS.topicId(), partition))
                .toList();
        var explained = Explanations.broker(scene.snapshot(), TWO, looked, PARTITIONS - LOOKED_AT, LATER);
        assertEquals(PARTITIONS, explained.findings().size() + explained.leftOut());
    }
}
