/// Runs the transaction machines on `__transactions`, for every protocol. Begin with [TransactionKind]. [MarkerWriter]
/// delivers markers, and [LocalTransactions] is the entry for protocols whose clients find the coordinator themselves.
@NullMarked
package io.weirlog.server.transaction;

import org.jspecify.annotations.NullMarked;
