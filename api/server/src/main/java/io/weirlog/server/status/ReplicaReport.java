package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.replication.core.ReplicaLag;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.metrics.SlowestAppends;
import io.weirlog.server.partition.RefusedAppends;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// What a broker says of its replica of one partition.
///
/// @param outage empty if it serves what it should
/// @param directory the data directory that it is in
/// @param lags of the other replicas, if it leads
/// @param open the first transaction that is open in it, if it leads
public record ReplicaReport(
        Optional<Outage> outage,
        Optional<String> directory,
        Map<BrokerId, ReplicaLag> lags,
        Optional<OpenTransaction> open,
        Optional<RefusedAppends.Refusals> refused,
        Optional<SlowestAppends.Slowest> slowest,
        ReplicaDamage damage) {
    /// Why it serves nothing.
    public record Outage(End end, String message) {}

    /// What ends an outage.
    public enum End {
        /// Its log is open.
        OPENING,
        /// Its disk has room again.
        ROOM,
        /// Somebody has done something.
        REPAIR
    }

    /// @param appended when its producer did so last, by the producer's clock
    public record OpenTransaction(long producerId, long startOffset, Instant appended) {}

    public ReplicaReport {
        lags = Map.copyOf(lags);
    }
}
