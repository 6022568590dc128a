package io.weirlog.server.status;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import java.util.List;

/// The use of one limit on the topics with a prefix.
///
/// @param full whether requests for more are refused
public record TopicQuotaUse(TopicLimit limit, long used, boolean full) {
    /// Returns the use of each limit on partitions.
    public static List<TopicQuotaUse> ofPartitions(MetadataImage image) {
        return image.access().capacity().topicLimits(CapacityKey.PARTITIONS).stream()
                .map(limit -> {
                    long used = image.partitionCount(limit.topics());
                    return new TopicQuotaUse(limit, used, used >= limit.max());
                })
                .toList();
    }
}
