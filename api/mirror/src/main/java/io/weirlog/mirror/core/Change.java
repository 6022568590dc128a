package io.weirlog.mirror.core;

import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreateTopicRequest;

/// A change of a topic in the target. Each change of an existing topic is guarded by its mark (Y5).
public sealed interface Change {
    record Create(CreateTopicRequest request) implements Change {}

    record Alter(AlterTopicRequest request) implements Change {}

    record Grow(CreatePartitionsRequest request) implements Change {}
}
