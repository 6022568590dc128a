/// The cluster's metadata as the rest of a node sees them. Begin with [MetadataImage], the immutable state.
/// [MetadataFeed] delivers its changes, and [MetadataClient] proposes commands.
///
/// | Package | Subject |
/// |---|---|
/// | `inspect` | reads and repairs the files of a stopped node |
/// | `quorum` | starts and runs this node's member of the quorum |
/// | `ratis` | Raft, by Apache Ratis |
/// | `controller` | the active controller's decisions that depend on time |
/// | `codec` | the bytes of the log and of snapshots |
/// | `core` | the state machine and its rules, as pure functions |
/// | `command` | the commands, replies and events of the state machine |
/// | `image` | brokers, topics and partitions, as values |
/// | `access` | users, rules and quotas, and the access decision |
@NullMarked
package io.weirlog.metadata;

import org.jspecify.annotations.NullMarked;
