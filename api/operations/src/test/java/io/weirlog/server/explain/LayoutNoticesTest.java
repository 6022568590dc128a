package io.weirlog.server.explain;

import static io.weirlog.server.SomeBrokers.brokerImage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.metrics.ClusterMeters;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LayoutNoticesTest {
    /// Broker 1 supports level 5.
    private static MetadataImage cluster(int level, int levelMaxOfOther) {
        return MetadataImage.of(MetadataState.EMPTY.followed(
                1, List.of(broker(1, 5), broker(2, levelMaxOfOther), new MetadataEvent.FeatureLevelFinalized(level))));
    }

    private static MetadataEvent broker(int id, int levelMax) {
        return new MetadataEvent.BrokerRegistered(
                brokerImage(new BrokerId(id), 0, false, Optional.empty(), new FeatureRange(1, levelMax)));
    }

    @Test
    void aFeatureLevelIsNamedOnlyWhileItCanBeRaised() {
        var notice = LayoutNotices.ofFeatureLevel(cluster(3, 4)).getFirst();
        assertTrue(notice.startsWith("the cluster works at feature level 3, although all nodes support 4"), notice);
        assertEquals(List.of(), LayoutNotices.ofFeatureLevel(cluster(4, 4)));
        assertEquals(List.of(), LayoutNotices.ofFeatureLevel(cluster(5, 5)));
    }

    @Test
    void metricsShowBothLevels() {
        var registry = new SimpleMeterRegistry();
        try (var _ = new ClusterMeters(registry, () -> cluster(3, 4))) {
            assertEquals(
                    3, registry.get("weirlog.cluster.feature.level").gauge().value());
            assertEquals(
                    4, registry.get("weirlog.cluster.feature.level.max").gauge().value());
        }
    }
}
