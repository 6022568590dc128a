package io.weirlog.mirror.core;

import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The options of `weirlog mirror run`.
///
/// @param skipped selects the topics that are not copied
/// @param replicas the replication factor of new copies; empty for the target's default
/// @param configs topic configs that do not follow the source
public record MirrorOptions(
        Predicate<String> skipped, OptionalInt replicas, Map<String, String> configs, Duration interval) {

    public static MirrorOptions every(Duration interval) {
        return new MirrorOptions(_ -> false, OptionalInt.empty(), Map.of(), interval);
    }

    /// Returns why these configs cannot be given to copies.
    public static List<String> problems(Map<String, String> configs) {
        var others = new TreeMap<>(configs);
        var problems = new ArrayList<String>();
        for (var key :
                List.of(TopicConfigs.IMPORTING, TopicConfigs.MIGRATION, TopicConfigs.OFFSET_GAPS, MirrorMark.CONFIG)) {
            if (others.remove(key) != null) {
                problems.add(key + ": a mirror sets this config itself");
            }
        }
        problems.addAll(TopicConfigs.problems(others));
        return problems;
    }

    public boolean copies(String topic) {
        return TopicView.isMirrorable(topic) && !skipped.test(topic);
    }
}
