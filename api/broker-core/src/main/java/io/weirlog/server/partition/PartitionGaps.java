package io.weirlog.server.partition;

import io.weirlog.common.OffsetGaps;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import java.util.Optional;

/// Looks up the offsets that failovers have skipped in a partition, for a broker that may not have its log.
public final class PartitionGaps {
    private PartitionGaps() {}

    public static OffsetGaps of(MetadataImage image, TopicPartition id) {
        return of(image.topic(id.topicId()), id.partition());
    }

    public static OffsetGaps of(MetadataImage image, String topic, int partition) {
        return of(image.topic(topic), partition);
    }

    private static OffsetGaps of(Optional<TopicImage> topic, int partition) {
        return topic.map(found -> TopicConfigs.gaps(found.configs()).of(partition))
                .orElse(OffsetGaps.NONE);
    }
}
