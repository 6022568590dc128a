package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;

/// A data directory of a broker.
///
/// @param id empty text if the directory could not be read
/// @param failure why it is offline
/// @param cordoned whether the directory is closed to new replicas
/// @param evacuating whether its replicas move to the broker's other directories; stays true once it is empty
/// @param moves up to 100 of the moves out of it: the running one, then those with a problem
public record DiskDescription(
        BrokerId broker,
        String path,
        String id,
        Optional<String> failure,
        boolean cordoned,
        boolean evacuating,
        int replicas,
        long replicaBytes,
        long usableBytes,
        long totalBytes,
        List<Move> moves) {
    public DiskDescription {
        moves = List.copyOf(moves);
    }

    /// @param target empty while an evacuation has not chosen one
    /// @param problem why the last attempt failed; the broker tries again
    public record Move(PartitionRef partition, Optional<String> target, long copiedBytes, Optional<String> problem) {}
}
