package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker;

/// A marker on its way to a partition.
///
/// @param epochRises whether its epoch is newer than the one of the transaction's batches
public record PartitionMarker(TopicPartition partition, TransactionMarker marker, boolean epochRises) {}
