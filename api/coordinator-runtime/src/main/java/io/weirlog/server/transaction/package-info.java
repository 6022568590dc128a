/// Runs the transaction machines on `__transactions`, for every protocol. Begin with [TransactionKind]. [MarkerWriter]
/// delivers markers, and [LocalTransactions] is the entry for protocols whose clients find the coordinator themselves.
/// [TransactionRpcs] defines the calls to coordinators on any broker, and [AtomicWrites] runs whole transactions.
///
/// 1. `InitTransactions` gives a producer its id and epoch, and fences any older instance of that producer.
/// 2. The coordinator records each partition of a transaction before the transaction's first batch enters it.
/// 3. One record in `__transactions` ends the transaction. From then on the outcome is certain, whatever fails.
/// 4. Each partition that still exists gets a marker. The next transaction of the same id waits for all of them.
///
/// The record that commits a `Write` also contains the call's answer. If a repeated request finds the first attempt
/// still in progress, it aborts that attempt, so only one commits.
@NullMarked
package io.weirlog.server.transaction;

import org.jspecify.annotations.NullMarked;
