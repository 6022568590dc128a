/// The replicas on one broker: it opens their logs, gives them their roles, and decides when an append is acknowledged.
///
/// Begin with [ReplicaManager], the entry point, and [ReplicationParts], which wires the rest. This package has the
/// work that concerns all partitions together: following the metadata ([ReplicaAssignments]), opening and deleting logs
/// ([PartitionLogs], [LogDisposal]), assigning partitions to owners ([HostedPartitions]) and timers ([PeriodicTasks]).
/// Each package below uses only those after it:
///
/// | Package | Subject |
/// |---|---|
/// | `scrub` | reads all logs in the background to find damage |
/// | `partition` | one partition: its owner, role, failures and repairs |
/// | `append` | an append, its result, and the checks before it is written |
/// | `link` | the streams between brokers |
/// | `sync` | makes logs durable, many with one call |
/// | `directory` | data directories, their files, and their disks' health |
/// | `execution` | threads and the clock, which the simulator replaces |
/// | `core` | the protocol, as pure state machines |
@NullMarked
package io.weirlog.replication;

import org.jspecify.annotations.NullMarked;
