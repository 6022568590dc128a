/// The runtime for the machines of `io.weirlog.coordinator`, which keep their state in a compacted internal topic.
///
/// Begin with [Coordinators], which runs one machine for each partition that this broker leads. A new kind of
/// coordinator is a [CoordinatorKind] with its [CoordinatorMachine].
/// [CoordinatorCalls] brings a request to its coordinator from any broker.
@NullMarked
package io.weirlog.server.coordinator;

import org.jspecify.annotations.NullMarked;
