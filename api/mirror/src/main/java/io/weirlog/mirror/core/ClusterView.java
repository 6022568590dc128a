package io.weirlog.mirror.core;

import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.MirrorState;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// What a mirror has read of one cluster.
///
/// @param topics those that the mirror copies
/// @param extents lacks the topics of which a partition has not answered
public record ClusterView(
        Traits traits, MirrorState state, SortedMap<String, TopicView> topics, Map<String, Extent> extents) {

    /// @param site has the cluster's own addresses as `primary`
    public record Traits(String identity, int featureLevel, boolean isRecovering, boolean hasArchive, SiteImage site) {}

    SiteImage site() {
        return traits.site();
    }

    String identity() {
        return traits.identity();
    }

    Optional<TopicView> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    Optional<Extent> extent(String name) {
        return Optional.ofNullable(extents.get(name));
    }
}
