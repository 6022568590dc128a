package io.weirlog.cli.canary;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// @param topic the name of the topic, and of the group
/// @param interval the time between two records of a partition
/// @param outageMax how long a check may go without a success
/// @param replicas the replication factor of a new topic; empty for the cluster's default
record CanaryOptions(
        String topic, Duration interval, Duration outageMax, Optional<Integer> replicas, RunningClock clock) {
    private static final Duration REFRESH_MAX = Duration.ofSeconds(2);

    /// Requests give up before an outage counts, so that its report can name their error.
    Duration requestTimeout() {
        return outageMax.dividedBy(2);
    }

    /// Returns the time between two look-ups of the topic, and between two commits.
    Duration refresh() {
        return Collections.min(List.of(REFRESH_MAX, outageMax.dividedBy(10)));
    }
}
