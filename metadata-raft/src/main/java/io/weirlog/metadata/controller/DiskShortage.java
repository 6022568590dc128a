package io.weirlog.metadata.controller;

import io.weirlog.common.TopicPartition;
import java.util.List;

/// A data directory with too little space to take over leaderships, as reported in a broker's heartbeat.
///
/// @param isFull whether the directory refuses appends
/// @param partitions the partitions with a replica in this directory
public record DiskShortage(boolean isFull, List<TopicPartition> partitions) {
    public DiskShortage {
        partitions = List.copyOf(partitions);
    }
}
