/// The threads and the time of replication. Begin with [Execution]: production uses [ThreadedExecution], and the
/// simulator supplies its own.
///
/// A thread that brings work to a free shard runs the shard's turn itself ([CallerRunsExecutor]). With several data
/// directories, each shard belongs to one disk, and only that disk's shard threads and sync threads run its turns. So a
/// hung disk blocks no network thread, and no thread of another disk. These threads also send a follower's
/// acknowledgements. A leader's streams to its followers stay on separate threads, because each reads from all disks.
@NullMarked
package io.weirlog.replication.execution;

import org.jspecify.annotations.NullMarked;
