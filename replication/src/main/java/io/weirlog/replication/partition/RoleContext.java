package io.weirlog.replication.partition;

import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.LeaderEvent;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;

/// The services that a role needs from its partition. All but [#whileIn] are for the owner thread.
interface RoleContext {
    /// Returns the partition's display name.
    String name();

    /// Requests a sync of the log. [PartitionRole#synced] is called when it is done.
    void requestSync();

    /// Requests a background flush if one is due. Call it after an append.
    void flushIfDue();

    /// A write of the log has failed. The role has ended when this returns.
    void storageFailed(IOException failure);

    /// Reports that the disk is too full for this role. The role has ended when this method returns.
    void outOfRoom(String message, long neededBytes);

    /// Reports that the role hit the limit on open files. The log is intact; the role restarts at a later tick.
    void limitReached(SystemLimitException limit);

    /// Logs that an append hit a system limit. The role continues, and the producer may retry.
    void warnOf(SystemLimitException limit);

    /// Changes the log off the owner's thread: see [LogWork#begin]. The owner continues only if the role is still this
    /// one. Until then the role must leave the log alone.
    void runOnDisk(PartitionRole asks, String what, LogWork.Step step, Runnable release);

    /// Runs `task` on the owner thread if `asked` is still the current role. Runs `then` afterwards in any case.
    void whileIn(PartitionRole asked, Runnable task, Runnable then);

    /// Proposes an in-sync set. The answer is valid for the whole leader epoch: if the proposing role has ended, the
    /// next leader role in the same epoch gets it.
    void propose(IsrProposal proposal, Function<IsrController.Result, LeaderEvent.ProposalAnswered> answer);

    /// Sends a proposal to the controller on behalf of a role. The answer is dropped if that role has ended.
    void ask(PartitionRole asks, IsrProposal proposal, Consumer<IsrController.Result> answer);
}
