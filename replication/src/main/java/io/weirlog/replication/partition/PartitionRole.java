package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.replication.append.AppendResult;

/// This broker's role for a partition in one leader epoch: leader or follower. It carries out the effects of its state
/// machine, on the owner thread.
interface PartitionRole {
    void synced();

    /// Advances the role's clock. Called about twice a second, unless the partition is idle.
    void tick(long nowMillis);

    /// Returns for how long further ticks would only advance the clock, unless another event arrives. Valid only right
    /// after a tick. [Long#MAX_VALUE] means indefinitely.
    long restMillis();

    /// The metadata have changed within the same leader epoch.
    void changed(PartitionAssignment assignment);

    /// Ends the role. Appends that await an acknowledgement get an unknown outcome with this cause.
    void end(AppendResult.UnknownCause cause, String message);

    /// Saves the state that later roles need. Called just before this role ends.
    void leaveTo(FormerRoles former);

    Offset highWatermark();
}
