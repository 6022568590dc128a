package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import java.util.Optional;

/// A client's request to read one partition.
///
/// @param from the client's offset, not yet validated; it is refused if out of range
/// @param lastEpoch the leader epoch of the record before `from`, as the reader knows it (KIP-320); empty: a truncation
///     is not noticed
/// @param maxBytes a first batch that is larger comes whole
/// @param fromFollower whether an in-sync follower may serve the read (KIP-392)
public record PartitionRead(
        TopicPartition id,
        long from,
        Optional<LeaderEpoch> lastEpoch,
        int maxBytes,
        IsolationLevel isolation,
        boolean fromFollower) {}
