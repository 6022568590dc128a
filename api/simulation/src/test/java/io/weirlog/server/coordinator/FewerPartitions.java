package io.weirlog.server.coordinator;

import io.weirlog.coordinator.delay.FewerSteps;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.server.InternalTopics;
import io.weirlog.simulation.ClusterSim;
import io.weirlog.simulation.runtime.Replaces;

/// Shrinks the internal topics of a brisk cluster, because idle partitions would take most of a short run's time.
public final class FewerPartitions {
    private FewerPartitions() {}

    @Replaces(CoordinatorTopic.class)
    public static MetadataCommand creation(CoordinatorTopic topic, MetadataImage image, boolean inServiceOnly) {
        var few = topic.name().equals(InternalTopics.DELAYED) ? FewerSteps.COUNT : 1;
        var partitions = ClusterSim.runsBriskly() ? few : topic.partitions();
        return new CoordinatorTopic(topic.name(), partitions, topic.configs()).creation(image, inServiceOnly);
    }
}
