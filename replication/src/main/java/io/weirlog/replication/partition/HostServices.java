package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.log.cache.ArchiveCache;
import io.weirlog.memory.HeapAccount;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.directory.KeptTails;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.link.LeaderLinks;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.sync.SyncScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The services that all partitions of a broker share.
///
/// @param lagMax `replica.lag.time.max.ms`: a follower that lags for longer leaves the in-sync set
public record HostServices(
        BrokerId self,
        ReplicationClock clock,
        SyncScheduler syncer,
        ReplicaTransport transport,
        LeaderLinks links,
        IsrProposals isrProposals,
        Duration lagMax,
        StorageFailures failures,
        DiskSpace room,
        RepairQueue repairs,
        RepairQueue backfills,
        BackfillRoom backfillRoom,
        Supplier<Optional<ArchiveCache>> archive,
        Supplier<ArchiveGuard> archiveGuard,
        KnownWatermarks watermarks,
        KeptTails tails,
        ReplicationStats stats,
        HeapAccount account) {
    /// The clock's monotonic time.
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
