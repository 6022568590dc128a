/// Divides partitions among the members of a group. Begin with [Assignor].
@NullMarked
package io.weirlog.coordinator.assignment;

import org.jspecify.annotations.NullMarked;
