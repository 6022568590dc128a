package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;

/// The position of a Write's records in one partition.
///
/// @param leaderEpoch in which they were appended
public record WrittenRecords(TopicPartition partition, long baseOffset, int records, int leaderEpoch) {}
