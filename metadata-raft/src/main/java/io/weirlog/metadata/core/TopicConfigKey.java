package io.weirlog.metadata.core;

import io.weirlog.metadata.image.FeatureRange;

/// One config of a topic.
///
/// @param description one sentence for people
/// @param since the feature level that introduced the config; no topic has it at a lower level. Its default must
///     preserve the earlier behaviour
public record TopicConfigKey(String name, TopicConfigType type, String defaultValue, String description, int since) {
    /// A config of the first feature level.
    TopicConfigKey(String name, TopicConfigType type, String defaultValue, String description) {
        this(name, type, defaultValue, description, FeatureRange.FIRST_LEVEL);
    }
}
