package io.weirlog.replication.partition;

import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.LeaderEvent;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;

/// The services that a role needs from its partition. All but [#whileIn] are for the owner thread.
interface RoleContext {
    /// The partition's, for people.
    String name();

    /// Asks for a sync of the log; [PartitionRole#synced] tells when it is done.
    void requestSync();

    /// Something was appended: asks for the sync that nobody waits for, if it is time.
    void flushIfDue();

    /// A write of the log has failed. The role has ended when this returns.
    void storageFailed(IOException failure);

    /// The disk has too little room for this role, which has ended when this returns.
    void outOfRoom(String message, long neededBytes);

    /// No file could be opened for what the role had to do, and nothing is broken: the role ends, and begins anew with
    /// a later tick.
    void limitReached(SystemLimitException limit);

    /// A writer may try again, and nothing else has to be done.
    void warnOf(SystemLimitException limit);

    /// Changes the log off the owner's thread: see [LogWork#begin]. The owner continues only if the role is still this
    /// one. Until then the role must leave the log alone.
    void runOnDisk(PartitionRole asks, String what, LogWork.Step step, Runnable release);

    /// Runs a task on the owner's thread if the role is still this one; `then` in any case.
    void whileIn(PartitionRole asked, Runnable task, Runnable then);

    /// Proposes an in-sync set. The answer counts as long as the leader epoch does: if the role that asked has
    /// ended, it goes to the next one in the same epoch, or is kept for that.
    void propose(IsrProposal proposal, Function<IsrController.Result, LeaderEvent.ProposalAnswered> answer);

    /// Asks the controller something on behalf of a role; the answer counts only for that one.
    void ask(PartitionRole asks, IsrProposal proposal, Consumer<IsrController.Result> answer);
}
