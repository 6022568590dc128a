package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;

/// Where records of a request are in the log.
///
/// @param leaderEpoch in which they were appended
public record WrittenRecords(TopicPartition partition, long baseOffset, int records, int leaderEpoch) {}
