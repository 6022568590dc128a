package io.weirlog.mirror.core;

import io.weirlog.mirror.site.TopicView;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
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

    public boolean copies(String topic) {
        return TopicView.isMirrorable(topic) && !skipped.test(topic);
    }
}
