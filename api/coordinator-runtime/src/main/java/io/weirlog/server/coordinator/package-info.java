/// The runtime for the machines of `io.weirlog.coordinator`, which keep their state in a compacted internal topic.
///
/// Begin with [Coordinators], which runs one machine for each partition that this broker leads. A new kind of
/// coordinator is a [CoordinatorKind] with its [CoordinatorMachine].
/// [CoordinatorCalls] brings a request to its coordinator from any broker.
///
/// A coordinator works in [Turns]. Network threads and sync threads run only short ones: a commit of few offsets, a
/// step of a small transaction, or the release of few answers. Loading, assignments, ticks and the requests of queues
/// run on a virtual thread. Short turns that arrive meanwhile queue behind that work, so no thread waits. Commits of
/// offsets and decisions of queues that are made while an append is in flight share the next append ([EpochLog]). One
/// commit of offsets passes these threads:
///
/// ```
/// client   OffsetCommitHandler, GroupsApi     decodes the commit
///          GroupMachine.step, EpochLog        decides, and encodes the records
/// journal  PartitionLog.append, Journal.sync
///          PendingAnswers.committed
/// client                                      sends the response
/// ```
@NullMarked
package io.weirlog.server.coordinator;

import org.jspecify.annotations.NullMarked;
