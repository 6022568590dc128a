/// Encodes the metadata as bytes. Begin with [CommandCodec] for entries of the log, and [SnapshotCodec] for the state.
@NullMarked
package io.weirlog.metadata.codec;

import org.jspecify.annotations.NullMarked;
