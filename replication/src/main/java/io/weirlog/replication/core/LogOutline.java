package io.weirlog.replication.core;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.AnsweredBatches;
import io.weirlog.log.EpochEnd;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.log.ReadResult;
import io.weirlog.log.StartingProducers;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// A role's read-only view of its log: the start, the end and the leader epochs. Only the role's effects change the
/// log, between two of its steps.
public interface LogOutline {
    Offset start();

    /// The start offset that a deletion advances. It is the archive's start if there is an archive, even if this log
    /// begins after the archive's end.
    default Offset partitionStart() {
        return start();
    }

    /// The log start that a leader sends to its followers. A tiered log's local start may move back, and an outdated
    /// value would make a follower delete too much when the archive is switched off.
    default Offset announcedStart() {
        return Collections.min(List.of(start(), partitionStart()));
    }

    /// Returns the base offset of the batch that contains `offset`, or `offset` itself if none does. The result is
    /// before [#start] if records were deleted within that batch.
    Offset batchAt(Offset offset);

    /// One past the last record.
    Offset end();

    /// Returns the offset before which the log is on stable storage. Truncation lowers it.
    Offset syncedEnd();

    Optional<LeaderEpoch> latestEpoch();

    /// Returns the epoch of the first record, or of the next record if the log is empty.
    Optional<LeaderEpoch> earliestEpoch();

    /// See [PartitionLog#endOffsetForEpoch].
    EpochEnd endOfEpoch(LeaderEpoch epoch);

    /// Returns the offset before which compaction has dropped deletes; see [DroppedDeletes].
    Offset droppedDeletesEnd();

    /// Returns the offset at which an empty replica begins to copy this log, if the archive has the earlier records.
    default Optional<Offset> tailStart() {
        return Optional.empty();
    }

    /// The producer state for a replica that begins at an offset. Empty if there can be none or the log is unreadable:
    /// the replica then knows only the producers of the batches that it copies.
    default Optional<List<ProducerTable.Entry>> producersAt(Offset offset) {
        return Optional.empty();
    }

    /// Returns whether the writer of a batch from an offset on has evidently had its answer; see [AnsweredBatches].
    default boolean hasAnsweredBatch(Offset from) {
        return false;
    }

    static LogOutline of(PartitionLog log) {
        return new LogOutline() {
            @Override
            public Offset start() {
                return log.logStartOffset();
            }

            @Override
            public Offset partitionStart() {
                return log.tier().head().map(ArchiveHead::start).orElseGet(log::logStartOffset);
            }

            @Override
            public Offset batchAt(Offset offset) {
                try {
                    if (log.read(offset, 1, log.logEndOffset()) instanceof ReadResult.Slice(var slice)) {
                        try (slice) {
                            return slice.baseOffset().isBefore(offset) ? slice.baseOffset() : offset;
                        }
                    }
                } catch (IOException e) {
                    // The next read at this offset hits the same failure and handles it.
                }
                return offset;
            }

            @Override
            public Offset end() {
                return log.logEndOffset();
            }

            @Override
            public Offset syncedEnd() {
                return log.syncedOffset();
            }

            @Override
            public Optional<LeaderEpoch> latestEpoch() {
                return log.latestEpoch();
            }

            @Override
            public Optional<LeaderEpoch> earliestEpoch() {
                return log.earliestEpoch();
            }

            @Override
            public EpochEnd endOfEpoch(LeaderEpoch epoch) {
                return log.endOffsetForEpoch(epoch);
            }

            @Override
            public Offset droppedDeletesEnd() {
                return log.compaction().deletes().end();
            }

            @Override
            public boolean hasAnsweredBatch(Offset from) {
                return AnsweredBatches.existFrom(log, from);
            }

            @Override
            public Optional<Offset> tailStart() {
                return log.tier().tailStart();
            }

            @Override
            public Optional<List<ProducerTable.Entry>> producersAt(Offset offset) {
                try {
                    if (log.tier().isEnabled()) {
                        return Optional.of(log.producersAt(offset));
                    }
                    return offset.equals(Offset.ZERO)
                            ? Optional.empty()
                            : Optional.of(StartingProducers.of(log, offset));
                } catch (IOException e) {
                    // The log has reported the damage. Accept the follower anyway: a damaged leader needs a replica.
                    return Optional.empty();
                }
            }
        };
    }
}
