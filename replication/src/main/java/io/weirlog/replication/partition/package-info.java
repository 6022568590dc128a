/// One partition on a broker. Begin with [PartitionHost], which receives all its events.
///
/// Each partition has one owner, its [Shard], which makes all changes, many in one turn. Readers never enter the shard:
/// they use the [PartitionView] that it publishes. The classes depend on each other in one direction:
///
/// ```
/// PartitionHost ─► AppendTurn, LogMaintenance, RepairManager, DiskFailureHandler ─► RoleManager ─► ReplicaLog
/// RoleManager   ─► LeaderRole, FollowerRole: they carry out the effects of the machines in `core`
/// ```
///
/// Calls in the other direction go through [PartitionContext] and [RoleContext].
@NullMarked
package io.weirlog.replication.partition;

import org.jspecify.annotations.NullMarked;
