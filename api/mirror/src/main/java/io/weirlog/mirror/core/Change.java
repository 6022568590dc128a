package io.weirlog.mirror.core;

import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteTopicRequest;

/// A change of a topic in the target. Each change of an existing topic is guarded by its mark (Y5).
public sealed interface Change {
    record Create(CreateTopicRequest request) implements Change {}

    record Alter(AlterTopicRequest request) implements Change {}

    record Grow(CreatePartitionsRequest request) implements Change {}

    record Delete(DeleteTopicRequest request) implements Change {}
}
