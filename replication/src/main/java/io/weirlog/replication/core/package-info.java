/// The pure, single-threaded state machines of replication. They take events and return effects, without clocks, files,
/// threads or network. So the same code runs in a broker and, thousands of times faster, in a simulation.
///
/// [LeaderPartition] and [FollowerPartition] are the two roles of a replica, [ReplicationStream] is the sending side
/// of the stream that a leader's broker has to a follower's. [RepairMachine] decides the fate of a damaged log.
@NullMarked
package io.weirlog.replication.core;

import org.jspecify.annotations.NullMarked;
