/// The state machine for the consumer groups of one partition of `__offsets`. Begin with [GroupMachine].
///
/// [Membership] and [Rebalance] serve groups whose coordinator assigns. The `Classic` classes serve groups whose
/// members assign. [GroupConversion] and [MixedGroups] lead from one kind to the other.
/// [Offsets] stores commits, and [GroupStore] holds the state that the records produce.
@NullMarked
package io.weirlog.coordinator.group;

import org.jspecify.annotations.NullMarked;
