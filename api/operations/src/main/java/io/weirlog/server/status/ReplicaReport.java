package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.replication.core.ReplicaLag;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.metrics.SlowestAppends;
import io.weirlog.server.partition.RefusedAppends;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// A broker's report on its replica of one partition.
///
/// @param outage present if the replica has failed or is still opening
/// @param directory the data directory that it is in
/// @param lags the followers' lags, if this replica leads
/// @param open the partition's earliest open transaction, if this replica leads
public record ReplicaReport(
        Optional<Outage> outage,
        Optional<String> directory,
        Map<BrokerId, ReplicaLag> lags,
        Optional<OpenTransaction> open,
        Optional<RefusedAppends.Refusals> refused,
        Optional<SlowestAppends.Slowest> slowest,
        ReplicaDamage damage) {
    /// The reason why a replica is offline.
    public record Outage(End end, String message) {}

    /// The condition that ends an outage.
    public enum End {
        /// The log finishes opening.
        OPENING,
        /// The disk has free space again.
        ROOM,
        /// The broker has the heap and the files to open the log.
        NODE_ROOM,
        /// An operator repairs the data directory, with which the replica has failed.
        DIRECTORY,
        /// An operator lets the broker replay the journal of the data directory.
        JOURNAL,
        /// An operator intervenes in another way.
        REPAIR
    }

    /// @param appended the time of the producer's last append, by the producer's clock
    public record OpenTransaction(long producerId, long startOffset, Instant appended) {}

    public ReplicaReport {
        lags = Map.copyOf(lags);
    }
}
