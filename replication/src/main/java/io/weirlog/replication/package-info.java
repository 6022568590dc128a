/// Partitions with roles: who may append, when an append counts, and who is told.
///
/// [ReplicaManager] is the way in. Each partition has one owner, its `Shard`; everything that changes it happens there,
/// many requests a turn. Readers never enter the shard: they use the view that it publishes (`PublishedView`).
///
/// The classes know each other in one direction only:
///
/// ```
/// Partitions     ─► PartitionLogs, LocalLeaders, HostedPartitions ─► PartitionHost ─► Shard ─► Execution
/// Partitions     ─► PeriodicTasks ─► HostedPartitions
/// PartitionHost  ─► AppendTurn, LogUpkeep, Outages ─► RoleKeeper ─► LeaderRole, FollowerRole
/// all but roles  ─► ReplicaLog ─► LogSyncer ─► DiskSyncs
/// the keepers    ─► KeeperHost: what AppendTurn to ReplicaLog may ask of the partition; PartitionHost answers
/// the roles      ─► RoleHost: what they may ask of the one that keeps them; RoleKeeper answers
/// ```
@NullMarked
package io.weirlog.replication;

import org.jspecify.annotations.NullMarked;
