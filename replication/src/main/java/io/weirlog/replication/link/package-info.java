/// The replication streams between brokers. One stream carries all partitions that one broker follows from another.
///
/// A [LeaderLink] is the follower's end of a stream, and a [FollowerStream] is the leader's end. The [ReplicaTransport]
/// encodes and carries the messages.
@NullMarked
package io.weirlog.replication.link;

import org.jspecify.annotations.NullMarked;
