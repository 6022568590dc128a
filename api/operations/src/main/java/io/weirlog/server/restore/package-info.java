/// Restores topics and clusters from a backup or from the trash, verifies backups, and takes over their folders.
/// Begin with [RestoreRun], [BackupApi] and [TrashApi].
@NullMarked
package io.weirlog.server.restore;

import org.jspecify.annotations.NullMarked;
