/// Compares the replicas and the metadata with the room that each node has registered (ADR 121). Begin with
/// [io.weirlog.metadata.room.ClusterRoom].
@NullMarked
package io.weirlog.metadata.room;

import org.jspecify.annotations.NullMarked;
