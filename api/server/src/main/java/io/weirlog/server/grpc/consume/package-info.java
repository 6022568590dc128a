/// `ConsumerService`: fetches, offset lookups and consumer streams. Begin with [ConsumerApi], then [ConsumeStream].
///
/// A stream reads the partitions of other leaders through one [ConsumeLink] for each leader. When a leader fails, the
/// stream looks for the new leader and continues from the client's position, so the client sees only a pause. It also
/// waits for partitions that have no leader.
@NullMarked
package io.weirlog.server.grpc.consume;

import org.jspecify.annotations.NullMarked;
