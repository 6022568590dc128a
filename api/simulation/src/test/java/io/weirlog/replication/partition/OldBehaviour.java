package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;

/// What the hosts of replicas once did, for the simulator's bug bank. Patched classes call it.
public final class OldBehaviour {
    private OldBehaviour() {}

    /// P1: a batch that comes again is answered at once, as if its first coming had been acknowledged.
    public static void answerAtOnce(Object role, AppendCommand command, Offset end, AppendResult.InLog written) {
        command.complete(written.heldBy(1));
    }
}
