package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.partition.PartitionView;
import java.util.Optional;

/// The state of a leader's log, relative to the end of its archive.
///
/// @param stable the last stable offset. After an election it may be before the archive's end
/// @param waitingBytes the estimated bytes from the archive's end to `stable`
/// @param localBytesMax `local.retention.bytes`
/// @param continuesArchive whether the log reaches the archive's end, and has the archive's epoch there
/// @param awaitsNewerHead whether a lost history has archived the records before the log
/// @param backup present for a compacted topic
record LogFacts(
        Offset start,
        Offset stable,
        Offset highWatermark,
        Offset epochStart,
        long waitingBytes,
        long localBytesMax,
        boolean continuesArchive,
        boolean awaitsNewerHead,
        ArchiveRetention retention,
        Optional<Backup> backup) {
    /// @param droppedDeletesEnd the offset before which compaction may have removed tombstones
    /// @param firstEpoch the leader epoch at the log's start
    record Backup(long logBytes, Offset droppedDeletesEnd, Optional<LeaderEpoch> firstEpoch) {}

    /// Collects the facts from memory, without reading a file.
    static LogFacts of(
            PartitionView.Leading view,
            Optional<ArchiveHead> head,
            boolean compacted,
            boolean isRecovering,
            long trustedMillis) {
        var log = view.log();
        var start = log.logStartOffset();
        var end = head.map(ArchiveHead::end).orElse(start);
        var stable = uploadLimit(view);
        // The uploader may see that the archive is switched on before the log gets that config.
        boolean awaitsFirstHead = isRecovering && !compacted && head.isEmpty() && start.isAfter(Offset.ZERO);
        return new LogFacts(
                start,
                stable,
                view.highWatermark(),
                view.epochStart(),
                stable.isAfter(end) ? log.bytesFrom(end) - log.bytesFrom(stable) : 0,
                log.config()
                        .localRetention()
                        .map(local -> local.bytes().orElse(Long.MAX_VALUE))
                        .orElse(Long.MAX_VALUE),
                head.isEmpty() || continues(log, head.get()),
                awaitsFirstHead || log.tier().awaitsNewerHead(),
                compacted ? ArchiveRetention.NONE : ArchiveRetention.of(log, end, trustedMillis),
                compacted
                        ? Optional.of(new Backup(
                                log.sizeBytes(), log.compaction().deletes().end(), log.epochAt(start)))
                        : Optional.empty());
    }

    /// Only committed records of decided transactions are archived (A1).
    static Offset uploadLimit(PartitionView.Leading view) {
        return view.log().settledEnd(view.highWatermark());
    }

    static boolean continues(PartitionLog log, ArchiveHead head) {
        if (log.logEndOffset().isBefore(head.end())) {
            return false;
        }
        if (!log.tier().canCompareEpochs(head)) {
            return true;
        }
        var epoch = log.epochAt(head.end().plus(-1));
        return epoch.isEmpty() || epoch.equals(head.lastEpoch());
    }
}
