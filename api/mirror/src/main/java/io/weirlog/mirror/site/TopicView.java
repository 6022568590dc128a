package io.weirlog.mirror.site;

import com.google.protobuf.ByteString;
import io.weirlog.common.OffsetGaps;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.v1.Leader;
import io.weirlog.wire.MirrorMark;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A topic as its cluster describes it.
///
/// @param configs the values in effect
/// @param overridden the configs that are set on the topic itself
/// @param leaders one for each partition, with its epoch. The address is empty if the partition has no leader
public record TopicView(
        String name, ByteString id, Map<String, String> configs, Set<String> overridden, List<Leader> leaders) {

    /// Returns whether a mirror copies and closes such a topic. The others belong to one cluster.
    public static boolean isMirrorable(String name) {
        return SiteImage.isShared(name);
    }

    public int partitions() {
        return leaders.size();
    }

    public String config(String key) {
        return configs.getOrDefault(key, "");
    }

    public Optional<MirrorMark> mark() {
        return MirrorMark.parse(config(MirrorMark.CONFIG));
    }

    public boolean isMarked(MirrorMark.State state) {
        return mark().filter(mark -> mark.state() == state).isPresent();
    }

    public int generation() {
        return mark().map(MirrorMark::generation).orElse(0);
    }

    public OffsetGaps gaps() {
        return TopicConfigs.gaps(configs);
    }

    public boolean isClosed() {
        return config(TopicConfigs.IMPORTING).equals("true");
    }

    public boolean isCompacted() {
        return config(TopicConfigs.CLEANUP_POLICY).contains("compact");
    }

    public boolean wasCompacted() {
        return isCompacted() || config(TopicConfigs.ONCE_COMPACTED).equals("true");
    }
}
