/// Transactions over several partitions and the offsets of groups: their coordinators, which keep a
/// [io.weirlog.coordinator.transaction.TransactionMachine] for each partition of `__transactions`, the markers that
/// they
/// write, and the services for clients.
@NullMarked
package io.weirlog.server.transaction;

import org.jspecify.annotations.NullMarked;
