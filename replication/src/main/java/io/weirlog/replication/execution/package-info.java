/// The threads and the time of replication. Begin with [Execution]: production uses [ThreadedExecution], and the
/// simulator supplies its own.
///
/// Each shard belongs to one disk, and only that disk's threads run its turns: its shard threads, its sync threads and
/// its [JournalThread]. One of them that brings work to a free shard runs the turn itself ([CallerRunsExecutor]). So a
/// hung disk blocks no network thread, and no thread of another disk. With several disks, a leader's streams to its
/// followers stay on separate threads, because each reads from all disks.
@NullMarked
package io.weirlog.replication.execution;

import org.jspecify.annotations.NullMarked;
