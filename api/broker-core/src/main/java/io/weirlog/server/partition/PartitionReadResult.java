package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.AbortedTransaction;
import io.weirlog.log.LogSlice;
import io.weirlog.log.cache.Download;
import java.util.List;
import java.util.Optional;

/// The result of reading one partition.
public sealed interface PartitionReadResult {
    /// @param slice whole batches, possibly none; the first may begin before the offset that was asked for. The
    ///     receiver closes it
    /// @param highWatermark the limit of the read; a reader that has caught up waits until it rises
    ///     ([io.weirlog.replication.ReplicaManager#watch])
    /// @param toldWatermark the high watermark to report to clients. A new leader's own lags briefly, and clients
    ///     must not see it go back (KIP-207)
    /// @param lastStableOffset all transactions before it have ended; never after `highWatermark`
    /// @param leaderEpoch the partition's leader epoch, as this broker knows it
    /// @param aborted for readers of committed records: the aborted transactions that have something in the slice
    /// @param download present if the slice is empty because the archive's cache lacks the records. The reader
    ///     waits for it instead of the watermark, and reads again
    record Data(
            LogSlice slice,
            Offset logStartOffset,
            Offset highWatermark,
            Offset toldWatermark,
            Offset lastStableOffset,
            LeaderEpoch leaderEpoch,
            List<AbortedTransaction> aborted,
            Optional<Download> download)
            implements PartitionReadResult {
        /// The last stable offset to tell clients: as [#toldWatermark], unless a transaction is open.
        public Offset toldStableOffset() {
            return lastStableOffset.isBefore(highWatermark) ? lastStableOffset : toldWatermark;
        }

        /// Returns the end of the readable records to report to a client with this isolation level.
        public Offset toldEnd(IsolationLevel isolation) {
            return switch (isolation) {
                case READ_UNCOMMITTED -> toldWatermark;
                case READ_COMMITTED -> toldStableOffset();
            };
        }
    }

    record Refused(ReadRefusal refusal) implements PartitionReadResult {}
}
