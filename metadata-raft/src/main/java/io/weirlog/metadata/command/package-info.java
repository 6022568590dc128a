/// The messages of the metadata state machine, as plain values. Begin with [MetadataCommand]. The machine answers each
/// command with a [MetadataReply], and changes its state by [MetadataEvent]s.
@NullMarked
package io.weirlog.metadata.command;

import org.jspecify.annotations.NullMarked;
