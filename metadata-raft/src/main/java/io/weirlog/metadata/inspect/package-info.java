/// Reads a node's metadata directory without a running quorum. Begin with [MetadataFiles]. Only [RaftLogRepair] and
/// [SoleVoter] write.
@NullMarked
package io.weirlog.metadata.inspect;

import org.jspecify.annotations.NullMarked;
