package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.image.FeatureRange;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FeatureTest {
    /// A node of that release would claim the level without having the feature.
    @Test
    void aReleasedLevelGainsNoFeature() {
        assertEquals(
                List.of(0L, 9L, 15L, 13L, 7L, 4L),
                IntStream.rangeClosed(1, FeatureRange.FLOOR)
                        .mapToObj(FeatureTest::countOf)
                        .toList());
    }

    @Test
    void theHighestLevelHasEveryFeature() {
        for (var feature : Feature.values()) {
            assertTrue(feature.isIn(FeatureRange.SUPPORTED.max()), feature::name);
        }
    }

    @Test
    void eachFeatureAboveTheFloorIsAnnounced() {
        var changes = Feature.changesOf(FeatureRange.SUPPORTED.max());
        assertFalse(changes.isEmpty() || changes.contains(""), changes::toString);
    }

    private static long countOf(int level) {
        return Arrays.stream(Feature.values())
                .filter(feature -> feature.since() == level)
                .count();
    }
}
