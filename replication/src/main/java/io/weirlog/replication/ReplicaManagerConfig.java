package io.weirlog.replication;

import io.weirlog.log.CleanerConfig;
import io.weirlog.memory.HeapAccount;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.sync.SyncConfig;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/// How this broker hosts partitions.
///
/// @param dataDirectories the folders with the partitions, at least one
/// @param absent the folders of earlier starts that are gone
/// @param shards the number of owner threads
/// @param shardInboxAppendsMax appends that may wait for one shard; more are refused as overload
/// @param sync how logs are brought to stable storage
/// @param recoveryThreads logs opened or recovered at the same time
/// @param retentionInterval how often retention by time and size is applied
/// @param watermarkCheckpointInterval how often the high watermarks are saved
/// @param replicaLagMax `replica.lag.time.max.ms`: a follower that lags for longer leaves the in-sync set
/// @param closeGrace how long [ReplicaManager#close] waits for pending acknowledgements
/// @param cleaner how logs are compacted
/// @param reassignmentBytesPerSecond the rate limit for replicas that reassignments add; empty if there is none
/// @param room checks the free space of the disks
/// @param account the node's account of its heap and its open files
public record ReplicaManagerConfig(
        List<DataDirectory> dataDirectories,
        AbsentDirectories absent,
        int shards,
        int shardInboxAppendsMax,
        SyncConfig sync,
        int recoveryThreads,
        Duration retentionInterval,
        Duration watermarkCheckpointInterval,
        Duration replicaLagMax,
        Duration closeGrace,
        CleanerConfig cleaner,
        OptionalLong reassignmentBytesPerSecond,
        DiskSpace room,
        HeapAccount account) {
    public ReplicaManagerConfig {
        dataDirectories = List.copyOf(dataDirectories);
    }
}
