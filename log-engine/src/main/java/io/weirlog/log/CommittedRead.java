package io.weirlog.log;

import io.weirlog.common.Offset;
import java.util.List;

/// The result of a read-committed read, taken from one view of the log.
///
/// @param lastStableOffset the exclusive bound of the read; all transactions before it are complete
/// @param aborted the aborted transactions that overlap the slice, in the order of their markers. Readers skip each
///     producer's transactional batches up to that transaction's last offset
public record CommittedRead(ReadResult result, Offset lastStableOffset, List<AbortedTransaction> aborted) {}
