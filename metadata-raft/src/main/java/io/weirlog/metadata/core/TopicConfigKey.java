package io.weirlog.metadata.core;

import io.weirlog.metadata.image.FeatureRange;

/// One config of a topic.
///
/// @param description one sentence for people
/// @param since the feature level that brought it: below, no topic has it. Its default must mean what was so before
public record TopicConfigKey(String name, TopicConfigType type, String defaultValue, String description, int since) {
    /// A config of the first feature level.
    TopicConfigKey(String name, TopicConfigType type, String defaultValue, String description) {
        this(name, type, defaultValue, description, FeatureRange.FIRST_LEVEL);
    }
}
