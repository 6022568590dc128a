package io.weirlog.server.config;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.core.AccessChecks;
import io.weirlog.metadata.core.LenientConfigs;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.wire.MirrorMark;
import java.util.Map;
import java.util.Optional;

/// The checks of the metadata that need no cluster, for commands. Each returns why its argument is invalid.
public final class OfflineChecks {
    private OfflineChecks() {}

    public static Optional<String> topic(String name) {
        return ReservedTopics.contains(name) || name.equals(MirrorMark.STATE_TOPIC)
                ? Optional.of("the topic " + name + " belongs to Weirlog")
                : TopicNames.problem(name);
    }

    /// Returns whether Weirlog's own tools keep their state in this config.
    public static boolean isState(String config) {
        return TopicConfigs.belongsToTool(config) || config.equals(TopicConfigs.IMPORTING);
    }

    /// @param value without a unit
    public static Optional<String> config(String key, String value) {
        if (isState(key)) {
            return Optional.of("only Weirlog's tools set the config " + key);
        }
        return LenientConfigs.isLevel(key)
                ? LenientConfigs.problem(key, value, FeatureRange.SUPPORTED.max())
                : TopicConfigs.problems(Map.of(key, value)).stream().findFirst();
    }

    public static Optional<String> user(String name) {
        return AccessChecks.principalProblem(name);
    }

    public static Optional<String> role(String name) {
        return AccessChecks.roleProblem(name);
    }

    public static Optional<String> rule(AccessRule rule) {
        return AccessChecks.problemWithSubjects(rule);
    }
}
