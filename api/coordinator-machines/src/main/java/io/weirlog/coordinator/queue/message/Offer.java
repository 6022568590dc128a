package io.weirlog.coordinator.queue.message;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.OffsetGaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The answer of a partition's leader to a [Demand].
public sealed interface Offer {
    /// The deliverable records from `from` to `next`. Offsets there that are in no run are markers,
    /// aborted records or compacted ones.
    ///
    /// @param from the demand's start as an offset, raised to `logStart`
    /// @param runs ascending; may be empty
    /// @param lastEpoch the leader epoch of the offset before `next`; empty if the log no longer knows it
    /// @param end the high watermark
    /// @param compactedAfter the offsets after the last run that the log lacks
    /// @param gaps those of the partition
    record Records(
            Offset logStart,
            Offset from,
            List<Run> runs,
            Offset next,
            Optional<LeaderEpoch> lastEpoch,
            Offset end,
            long compactedAfter,
            OffsetGaps gaps)
            implements Offer {
        public Records {
            runs = List.copyOf(runs);
        }

        /// Returns the offer as if these ascending offsets held no job.
        public Records without(List<Long> offsets) {
            if (offsets.isEmpty()) {
                return this;
            }
            var kept = new ArrayList<Run>();
            for (var run : runs) {
                long first = run.start().value();
                for (long offset : offsets) {
                    if (first <= offset && offset < run.end().value()) {
                        run.part(first, offset).ifPresent(kept::add);
                        first = offset + 1;
                    }
                }
                run.part(first, run.end().value()).ifPresent(kept::add);
            }
            return new Records(logStart, from, kept, next, lastEpoch, end, compactedAfter, gaps);
        }

        public Records(
                Offset logStart,
                Offset from,
                List<Run> runs,
                Offset next,
                Optional<LeaderEpoch> lastEpoch,
                Offset end,
                long compactedAfter) {
            this(logStart, from, runs, next, lastEpoch, end, compactedAfter, OffsetGaps.NONE);
        }

        public Records(
                Offset logStart,
                Offset from,
                List<Run> runs,
                Offset next,
                Optional<LeaderEpoch> lastEpoch,
                Offset end) {
            this(logStart, from, runs, next, lastEpoch, end, 0);
        }
    }

    /// The log has diverged before the demand's offset, or ends before it (KIP-320). Only a proven leader may say so.
    ///
    /// @param end the end of `epoch` in the leader's log; the end of the log if the demand had no epoch
    /// @param epoch the leader's latest epoch that is not after the demand's, if there is one
    record Truncated(Offset end, Optional<LeaderEpoch> epoch) implements Offer {}

    /// The leader gave no offer. The machine asks again after a backoff, and shows `why` in descriptions.
    ///
    /// @param damaged whether the leader has answered that it cannot read the demanded offset
    record Failed(String why, boolean damaged) implements Offer {}

    /// Consecutive offsets, as a rule one batch.
    ///
    /// @param bytes the size of all its records
    /// @param keyHashes one for each record if the demand asked for keys, with [#NO_KEY] for a record without one;
    ///     otherwise empty. With [Demand#joinsKeys] one may stand for all records. The hashes are stored, so their
    ///     function must never change.
    /// @param compactedBefore the offsets since the previous run that the log lacks
    record Run(
            Offset start,
            int count,
            int bytes,
            LeaderEpoch epoch,
            long timestampMillis,
            List<Long> keyHashes,
            long compactedBefore) {
        public static final long NO_KEY = 0;

        public Run {
            keyHashes = List.copyOf(keyHashes);
        }

        public Run(Offset start, int count, int bytes, LeaderEpoch epoch, long timestampMillis, List<Long> keyHashes) {
            this(start, count, bytes, epoch, timestampMillis, keyHashes, 0);
        }

        public Run afterCompacted(long more) {
            return more == 0
                    ? this
                    : new Run(start, count, bytes, epoch, timestampMillis, keyHashes, compactedBefore + more);
        }

        private Optional<Run> part(long from, long to) {
            int first = (int) (from - start.value());
            int size = (int) (to - from);
            var keys = keyHashes.size() > 1 ? keyHashes.subList(first, first + size) : keyHashes;
            int share = (int) ((long) bytes * size / count);
            return Optional.of(new Run(
                            new Offset(from),
                            size,
                            share,
                            epoch,
                            timestampMillis,
                            keys,
                            first == 0 ? compactedBefore : 0))
                    .filter(_ -> size > 0);
        }

        public boolean hasOneKey() {
            return keyHashes.size() == 1;
        }

        public long keyHash(int index) {
            return keyHashes.get(hasOneKey() ? 0 : index);
        }

        public Offset end() {
            return start.plus(count);
        }
    }
}
