package io.weirlog.mirror.core;

import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.wire.MirrorMark;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides the configs of a copy. A migration uses the static rules too.
///
/// @param given those of `-c`, without units
/// @param featureLevel that of the copy's cluster
public record FollowedConfigs(Map<String, String> given, boolean hasArchive, int featureLevel) {
    private static final String ARCHIVED = TopicConfigs.REMOTE_STORAGE_ENABLE;

    /// These describe one cluster's replicas or logs.
    private static final Set<String> OWN = Set.of(
            TopicConfigs.IMPORTING,
            TopicConfigs.LEADERS_COMPRESS,
            TopicConfigs.MIGRATION,
            TopicConfigs.MIN_INSYNC_REPLICAS,
            TopicConfigs.ONCE_COMPACTED,
            TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE,
            MirrorMark.CONFIG);

    /// By each local retention, the total one. The local value -2 means the same as the total.
    private static final Map<String, String> TOTALS = Map.of(
            TopicConfigs.LOCAL_RETENTION_MS, TopicConfigs.RETENTION_MS,
            TopicConfigs.LOCAL_RETENTION_BYTES, TopicConfigs.RETENTION_BYTES);

    /// The archive ends only when the replicas have all that local retention keeps. So that must be everything, because
    /// only the archive may have some of the copy's records (Y7).
    private static final Map<String, String> SWITCH_OFF = Map.of(
            ARCHIVED,
            "false",
            TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE,
            "true",
            TopicConfigs.LOCAL_RETENTION_MS,
            "-2",
            TopicConfigs.LOCAL_RETENTION_BYTES,
            "-2");

    /// The source's defaults are left out, so that the copy keeps the target's wherever both agree. Only the
    /// durability cannot be corrected later.
    SortedMap<String, String> ofNewCopy(TopicView source, boolean awaitsCompaction) {
        var configs = wanted(source);
        configs.keySet()
                .removeIf(key -> !source.overridden().contains(key)
                        && !given.containsKey(key)
                        && !key.equals(TopicConfigs.DURABILITY));
        if (awaitsCompaction && !given.containsKey(TopicConfigs.CLEANUP_POLICY)) {
            // Only a topic that gets compaction by a change waits for it. No record is copied before that change.
            configs.put(TopicConfigs.CLEANUP_POLICY, "");
        }
        return configs;
    }

    SortedMap<String, String> changes(TopicView source, TopicView copy) {
        var configs = wanted(source);
        configs.remove(TopicConfigs.DURABILITY);
        configs.entrySet().removeIf(one -> one.getValue().equals(copy.config(one.getKey())));
        // An archived topic can neither gain nor lose compaction. The next change switches its archive on again.
        var policy = configs.getOrDefault(TopicConfigs.CLEANUP_POLICY, copy.config(TopicConfigs.CLEANUP_POLICY));
        if (copy.config(ARCHIVED).equals("true")
                && (configs.containsKey(ARCHIVED) || policy.contains("compact") != copy.isCompacted())) {
            configs.putAll(SWITCH_OFF);
        }
        return configs;
    }

    /// A source without an archive shows `false` too, so only a value that was set counts as a refusal (Y15).
    private SortedMap<String, String> wanted(TopicView source) {
        var archived = given.getOrDefault(ARCHIVED, source.config(ARCHIVED));
        boolean isTiered =
                hasArchive && archived.equals("true") && source.config(ARCHIVED).equals("true");
        var configs = new TreeMap<>(source.configs());
        configs.keySet().removeIf(key -> !isTiered && TopicConfigs.concernsArchive(key));
        configs.keySet().removeAll(OWN);
        if (!Feature.QUEUE_HOLDS.isIn(featureLevel)) {
            configs.remove(TopicConfigs.RETENTION_HOLDS);
        }
        if (!Feature.FAILOVER_GAPS.isIn(featureLevel)) {
            configs.remove(TopicConfigs.OFFSET_GAPS);
        }
        fitLocalRetention(configs, given);
        configs.putAll(given);
        if (hasArchive && archived.equals("false") && source.overridden().contains(ARCHIVED)) {
            configs.keySet().removeAll(TOTALS.keySet());
            configs.put(ARCHIVED, "false");
        }
        return configs;
    }

    /// Notes in a copy's entry where it differs from its source on purpose, for [#withoutOptions].
    void noteDifferences(TopicView source, Optional<TopicView> copy, MirroredTopic.Builder entry) {
        var own = wanted(source);
        copy.ifPresent(existing -> own.put(TopicConfigs.DURABILITY, existing.config(TopicConfigs.DURABILITY)));
        own.entrySet().removeAll(source.configs().entrySet());
        own.keySet()
                .retainAll(
                        Feature.MIRRORED_DELETIONS.isIn(featureLevel)
                                ? source.configs().keySet()
                                : Set.of());
        entry.clearOwnConfigs().putAllOwnConfigs(own).clearSourceConfigs();
        own.keySet().forEach(key -> entry.putSourceConfigs(key, source.config(key)));
    }

    /// Returns a former copy with its source's values, except those that somebody has changed since its promotion.
    static TopicView withoutOptions(TopicView promoted, MirroredTopic entry) {
        var configs = new TreeMap<>(promoted.configs());
        entry.getSourceConfigsMap()
                .forEach((key, value) -> configs.replace(key, entry.getOwnConfigsOrThrow(key), value));
        return new TopicView(promoted.name(), promoted.id(), configs, promoted.overridden(), promoted.leaders());
    }

    /// Lowers the local retention that a copy takes from its source, if the user's configs keep less in total. The
    /// cluster would refuse that.
    public static void fitLocalRetention(Map<String, String> followed, Map<String, String> chosen) {
        TOTALS.forEach((local, total) -> {
            var totalValue = chosen.getOrDefault(total, followed.getOrDefault(total, "-1"));
            followed.computeIfPresent(local, (_, value) -> limit(value) > limit(totalValue) ? "-2" : value);
        });
    }

    /// Returns a number that is larger for a value that keeps more records.
    public static long limit(String value) {
        try {
            long number = Long.parseLong(value);
            return number == -1 ? Long.MAX_VALUE : number;
        } catch (NumberFormatException refusedByTheCluster) {
            return Long.MAX_VALUE;
        }
    }
}
