package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.replication.append.AppendResult;

/// What this broker is for a partition in one leader epoch: runs the effects of the machine that decides. On the
/// owner's thread.
interface PartitionRole {
    /// The log was synced.
    void synced();

    /// Several times a second.
    void tick(long nowMillis);

    /// Right after a tick: for how long further ticks would do nothing but tell the time, unless something else
    /// happens. [Long#MAX_VALUE]: for ever.
    long restMillis();

    /// The metadata have changed within the same leader epoch.
    void changed(PartitionAssignment assignment);

    /// Another role follows, or none.
    void end(AppendResult.UnknownCause cause, String message);

    /// Notes what the next roles need of this one, which is about to end.
    void leaveTo(FormerRoles former);

    Offset highWatermark();
}
