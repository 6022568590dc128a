package io.weirlog.replication.link;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.FollowerMessage;

/// A message that a follower's broker sends on a stream.
public sealed interface ToLeader {
    record Say(TopicPartition partition, FollowerMessage message) implements ToLeader {}

    /// Returns credit for this many bytes of processed batches.
    ///
    /// @param windowBytesMax how far the follower's memory lets the window grow beyond its initial size
    record Credit(long bytes, long windowBytesMax) implements ToLeader {}
}
