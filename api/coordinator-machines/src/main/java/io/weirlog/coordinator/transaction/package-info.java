/// The state machine for the transactional ids of one partition of `__transactions`. Begin with [TransactionMachine],
/// and with the transition table in [Phase].
@NullMarked
package io.weirlog.coordinator.transaction;

import org.jspecify.annotations.NullMarked;
