/// Runs the transaction machines on `__transactions`, for every protocol. Begin with [TransactionKind]. [MarkerWriter]
/// delivers markers, and [LocalTransactions] is the entry for protocols whose clients find the coordinator themselves.
/// [TransactionRpcs] defines the calls to coordinators on any broker, and [AtomicWrites] runs whole transactions.
@NullMarked
package io.weirlog.server.transaction;

import org.jspecify.annotations.NullMarked;
