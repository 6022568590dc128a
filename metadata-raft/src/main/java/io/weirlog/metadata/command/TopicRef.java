package io.weirlog.metadata.command;

import io.weirlog.common.TopicId;

/// Identifies a topic by name or by id. Use the id if the command must not affect a later topic of the same name.
public sealed interface TopicRef {
    record ByName(String name) implements TopicRef {}

    record ById(TopicId id) implements TopicRef {}
}
