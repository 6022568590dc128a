package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import java.util.Optional;

/// What a client wants to read of a partition.
///
/// @param from as the client gives it: an offset that the log does not have is refused
/// @param lastEpoch the leader epoch of the record before `from`, as the reader knows it (KIP-320); empty: a truncation
///     is not noticed
/// @param maxBytes a first batch that is larger comes whole
/// @param fromFollower whether an in-sync follower will do (KIP-392)
public record PartitionRead(
        TopicPartition id,
        long from,
        Optional<LeaderEpoch> lastEpoch,
        int maxBytes,
        IsolationLevel isolation,
        boolean fromFollower) {}
