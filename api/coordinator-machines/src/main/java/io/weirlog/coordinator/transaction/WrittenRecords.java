package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;

/// The position of a Write's records in one partition.
///
/// @param leaderEpoch the epoch in which the records were appended
public record WrittenRecords(TopicPartition partition, long baseOffset, int records, int leaderEpoch) {}
