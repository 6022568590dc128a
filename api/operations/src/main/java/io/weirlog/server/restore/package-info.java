/// Writes checkpoints to the archive, and restores topics and clusters from it. Begin with [Checkpointer] and
/// [RestoreRun].
@NullMarked
package io.weirlog.server.restore;

import org.jspecify.annotations.NullMarked;
