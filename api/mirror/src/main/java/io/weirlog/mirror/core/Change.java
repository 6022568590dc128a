package io.weirlog.mirror.core;

import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteTopicRequest;
import java.util.List;

/// A change of a topic in the target. Each change of an existing topic is guarded by its mark (Y5).
public sealed interface Change {
    record Create(CreateTopicRequest request) implements Change {}

    record Alter(AlterTopicRequest request) implements Change {}

    record Grow(CreatePartitionsRequest request) implements Change {}

    /// @param erasures come first, because the trash cannot erase a part of a deleted topic
    record Delete(List<DeleteRecordsPartition> erasures, DeleteTopicRequest request) implements Change {}
}
