/// Keeps a cluster's backup in the archive: its folder, who owns that, and its checkpoints. Begin with [Checkpointer]
/// and [BackupFolder]. The package `restore` reads what this one writes.
@NullMarked
package io.weirlog.server.backup;

import org.jspecify.annotations.NullMarked;
