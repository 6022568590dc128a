package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// Counts the leaderships that a demotion would have to move. It visits the partitions once for all brokers, and only
/// when it is asked.
final class DemotionCosts {
    private final MetadataImage image;
    private final Map<BrokerId, Integer> all = new HashMap<>();
    private final Map<BrokerId, Integer> sole = new HashMap<>();
    private boolean isCounted;

    DemotionCosts(MetadataImage image) {
        this.image = image;
    }

    long metadataIndex() {
        return image.index();
    }

    int leaderships(Collection<BrokerId> brokers) {
        return sum(all, brokers);
    }

    /// Returns the number of those partitions that have no other replica in sync.
    int soleLeaderships(Collection<BrokerId> brokers) {
        return sum(sole, brokers);
    }

    private int sum(Map<BrokerId, Integer> counts, Collection<BrokerId> brokers) {
        if (!isCounted) {
            isCounted = true;
            for (var topic : image.topics()) {
                for (var partition : topic.partitions()) {
                    partition.leader().ifPresent(leader -> {
                        all.merge(leader, 1, Integer::sum);
                        sole.merge(leader, partition.inSyncReplicas().size() == 1 ? 1 : 0, Integer::sum);
                    });
                }
            }
        }
        return brokers.stream().mapToInt(id -> counts.getOrDefault(id, 0)).sum();
    }
}
