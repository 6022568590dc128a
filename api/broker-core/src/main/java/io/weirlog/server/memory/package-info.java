/// Divides a node's memory into pools. Begin with [MemoryPlan].
@NullMarked
package io.weirlog.server.memory;

import org.jspecify.annotations.NullMarked;
