package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.replication.link.LeaderLinks;
import io.weirlog.replication.link.ReplicaTransport;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// What all partitions of a broker share.
///
/// @param lagMax `replica.lag.time.max.ms`: who was not caught up for longer leaves the in-sync set
record HostServices(
        BrokerId self,
        ReplicationClock clock,
        LogSyncer syncer,
        ReplicaTransport transport,
        LeaderLinks links,
        IsrProposals isrProposals,
        Duration lagMax,
        StorageFailures failures,
        DiskRoom room,
        RepairQueue repairs,
        KnownWatermarks watermarks,
        ReplicationStats stats) {
    /// The clock's monotonic time.
    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
