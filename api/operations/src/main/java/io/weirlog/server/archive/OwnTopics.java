package io.weirlog.server.archive;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds one broker's replicas in successive images of the metadata. Each upload in the cluster makes a new image, so
/// it visits a topic's partitions only if they have changed. Not thread-safe.
final class OwnTopics {
    private final BrokerId self;
    private Map<TopicId, Own> known = Map.of();

    /// @param hosted the topic's partitions that have a replica on the broker
    record Own(TopicImage topic, List<PartitionImage> hosted) {}

    OwnTopics(BrokerId self) {
        this.self = self;
    }

    /// Returns the topics that have a replica on the broker.
    List<Own> in(MetadataImage image) {
        var found = new LinkedHashMap<TopicId, Own>();
        image.topics().forEach(topic -> found.put(topic.id(), new Own(topic, hosted(topic))));
        known = found;
        return found.values().stream().filter(own -> !own.hosted().isEmpty()).toList();
    }

    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    private List<PartitionImage> hosted(TopicImage topic) {
        var before = known.get(topic.id());
        return before != null && before.topic().partitions() == topic.partitions()
                ? before.hosted()
                : topic.partitions().stream()
                        .filter(one -> one.isHostedBy(self))
                        .toList();
    }
}
