/// An append on its way into a partition. Begin with [AppendCommand] and its [AppendResult].
///
/// [LeaderTransactions] holds a batch back until its transaction is confirmed, [AppendPlan] checks producers'
/// sequences, and [PendingAppends] keeps written appends until they are acknowledged.
@NullMarked
package io.weirlog.replication.append;

import org.jspecify.annotations.NullMarked;
