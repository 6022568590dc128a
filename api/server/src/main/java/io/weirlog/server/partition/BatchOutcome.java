package io.weirlog.server.partition;

import io.weirlog.replication.append.AppendResult;

/// What became of a batch that [BatchAppends] was given.
public sealed interface BatchOutcome {
    /// The partition has decided.
    record Decided(AppendResult result) implements BatchOutcome {}

    /// The batch never reached the partition: it is not in the log and will not be.
    record Refused(BatchRefusal refusal) implements BatchOutcome {}
}
