package io.weirlog.server.coordinator;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;

/// This broker's leadership of a partition in one leader epoch.
public record Leadership(TopicPartition partition, LeaderEpoch epoch) {}
