/// The transport of replication and repairs between brokers. [ReplicationApi] is the leader's end, [BrokerTransport]
/// the follower's. The protocol itself is in `io.weirlog.replication`.
@NullMarked
package io.weirlog.server.replication;

import org.jspecify.annotations.NullMarked;
