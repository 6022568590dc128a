/// Writes checkpoints to the archive, and restores topics and clusters from it or from the trash. Begin with
/// [Checkpointer], [RestoreRun] and [TrashApi].
@NullMarked
package io.weirlog.server.restore;

import org.jspecify.annotations.NullMarked;
