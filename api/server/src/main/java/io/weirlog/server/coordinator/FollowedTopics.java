package io.weirlog.server.coordinator;

import io.weirlog.coordinator.group.Topics;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.Feature;
import java.util.HashMap;

/// The cluster's topics in the form that machines take, built once for all machines of a kind. One thread updates them;
/// any thread reads.
public final class FollowedTopics {
    private final CoordinatorTopic own;
    private volatile Topics topics = Topics.NONE;

    /// @param own the kind's topic: until it exists there is no machine, so nothing is built
    public FollowedTopics(CoordinatorTopic own) {
        this.own = own;
    }

    public Topics get() {
        return topics;
    }

    /// See [CoordinatorKind#follow].
    public void follow(MetadataImage image, boolean topicsChanged) {
        if (topicsChanged) {
            topics = own.in(image).isEmpty() ? Topics.NONE : all(image);
        } else if (topics != Topics.NONE) {
            topics = topics.at(image.index());
        }
    }

    private static Topics all(MetadataImage image) {
        var byName = new HashMap<String, Topics.Topic>();
        image.topics()
                .forEach(topic -> byName.put(
                        topic.name(),
                        new Topics.Topic(topic.id(), topic.partitions().size())));
        return new Topics(image.index(), byName, image.isRecovering())
                .withQueueControls(Feature.QUEUE_CONTROLS.isIn(image.featureLevel()));
    }
}
