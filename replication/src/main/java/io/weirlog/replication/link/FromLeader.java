package io.weirlog.replication.link;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.LeaderMessage;

/// A message received from a leader's broker for one partition.
///
/// @param bytes the size of its batches, to be returned as credit once they are processed
/// @param release gives back the memory that the batches lie in; they must not be touched after it
public record FromLeader(TopicPartition partition, LeaderMessage message, int bytes, Runnable release) {}
