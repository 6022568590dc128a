/// Makes logs durable without blocking their owners (group commit). Begin with [SyncScheduler].
///
/// [GroupedSyncs] shares the syncs of small files and names, and [FlushPolicy] decides when a log with
/// `durability=page-cache` is synced.
@NullMarked
package io.weirlog.replication.sync;

import org.jspecify.annotations.NullMarked;
