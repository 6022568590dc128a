/// The runtime around a pure machine that keeps its state in a compacted internal topic. The leader of each partition
/// of that topic coordinates what lies there.
///
/// A new kind of coordinators is a [CoordinatorKind] with its [CoordinatorMachine]. [Coordinators] runs one machine for
/// each partition that this broker leads, and `CoordinatorCalls` brings requests to it from any broker.
@NullMarked
package io.weirlog.server.coordinator;

import org.jspecify.annotations.NullMarked;
