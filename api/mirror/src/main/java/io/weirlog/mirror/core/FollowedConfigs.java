package io.weirlog.mirror.core;

import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.wire.MirrorMark;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides the configs of a copy.
///
/// @param given those of `-c`, without units
/// @param featureLevel that of the copy's cluster
record FollowedConfigs(Map<String, String> given, boolean hasArchive, int featureLevel) {
    /// These describe one cluster's replicas or logs.
    private static final Set<String> OWN = Set.of(
            TopicConfigs.IMPORTING,
            TopicConfigs.LEADERS_COMPRESS,
            TopicConfigs.MIGRATION,
            TopicConfigs.MIN_INSYNC_REPLICAS,
            TopicConfigs.ONCE_COMPACTED,
            TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE,
            MirrorMark.CONFIG);

    /// The source's defaults are left out, so that the copy keeps the target's wherever both agree.
    SortedMap<String, String> ofNewCopy(TopicView source) {
        var configs = wanted(source);
        configs.keySet().removeIf(key -> !source.overridden().contains(key) && !given.containsKey(key));
        // The target would archive a topic that has declined it, and then refuse to follow it into compaction.
        var archived = TopicConfigs.REMOTE_STORAGE_ENABLE;
        if (hasArchive && source.overridden().contains(archived)) {
            configs.putIfAbsent(archived, source.config(archived));
        }
        return configs;
    }

    SortedMap<String, String> changes(TopicView source, TopicView copy) {
        var configs = wanted(source);
        configs.entrySet().removeIf(one -> one.getValue().equals(copy.config(one.getKey())));
        return configs;
    }

    /// The archive is never switched off, because only the archive may have some of the copy's records (Y7).
    private SortedMap<String, String> wanted(TopicView source) {
        boolean isTiered = hasArchive
                && source.config(TopicConfigs.REMOTE_STORAGE_ENABLE).equals("true")
                && !given.getOrDefault(TopicConfigs.REMOTE_STORAGE_ENABLE, "").equals("false");
        var configs = new TreeMap<>(source.configs());
        configs.keySet().removeIf(key -> !isTiered && TopicConfigs.concernsArchive(key));
        configs.keySet().removeAll(OWN);
        if (!Feature.QUEUE_HOLDS.isIn(featureLevel)) {
            configs.remove(TopicConfigs.RETENTION_HOLDS);
        }
        if (!Feature.FAILOVER_GAPS.isIn(featureLevel)) {
            configs.remove(TopicConfigs.OFFSET_GAPS);
        }
        configs.putAll(given);
        return configs;
    }
}
