package io.weirlog.metadata.controller;

import io.weirlog.common.TopicPartition;
import java.util.List;

/// A slow data directory, as reported in a broker's heartbeat. Directories that respond promptly are not reported.
///
/// @param delayMillis the longest recent I/O wait
/// @param partitions the partitions with a replica in this directory
public record DiskDelay(State state, long delayMillis, List<TopicPartition> partitions) {
    public DiskDelay {
        partitions = List.copyOf(partitions);
    }

    public enum State {
        /// The directory is slow, but meets its deadlines.
        SLOW,
        /// A read, write or sync has missed its deadline.
        LATE,
        /// The directory responds again, but not yet for long enough to count as healthy.
        RECOVERING
    }
}
