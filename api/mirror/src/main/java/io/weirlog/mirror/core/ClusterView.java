package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.v1.TopicFate;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// What a mirror has read of one cluster.
///
/// @param topics those that the mirror copies
/// @param extents lacks the topics of which a partition has not answered
/// @param fates by topic id; read after the topics, and before the extents. Nodes of 0.6.0 report none
public record ClusterView(
        Traits traits,
        MirrorState state,
        SortedMap<String, TopicView> topics,
        Map<String, Extent> extents,
        Map<ByteString, TopicFate> fates) {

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

    TopicFate fate(ByteString id) {
        return fates.getOrDefault(id, TopicFate.getDefaultInstance());
    }

    Optional<Extent> extent(String name) {
        return Optional.ofNullable(extents.get(name));
    }
}
