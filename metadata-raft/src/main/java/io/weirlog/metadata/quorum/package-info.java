/// This node's member of the metadata quorum. Begin with [MetadataQuorum], which opens the directory, starts Raft, and
/// offers the feed, the client and changes of the voters.
@NullMarked
package io.weirlog.metadata.quorum;

import org.jspecify.annotations.NullMarked;
