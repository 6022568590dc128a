package io.weirlog.client;

import java.util.OptionalLong;

/// An offset that was looked up in a partition.
///
/// @param offset empty if no record has a timestamp at or after the requested time
public record PartitionOffset(PartitionRef partition, OptionalLong offset) {}
