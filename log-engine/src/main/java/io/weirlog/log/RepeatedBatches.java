package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.ProducerTable.Appended;
import io.weirlog.memory.FixedPool;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Distinguishes a retry from different records with the same sequence, by reading the original back from the log.
///
/// Nothing is remembered for this, so appends pay nothing, and the answer is the same after a restart and at a new
/// leader. Keys, values and headers count. Times, compression and the bounds of batches do not, because brokers and
/// some clients encode each attempt anew. Records that are deleted or unreadable count as equal, so that a retry is
/// never refused. Only the log's owner may compare.
public final class RepeatedBatches {
    private static final int SMALL_BYTES_MAX = 4 << 20;
    /// The size limit of a comparison, which holds up to three copies of the records on the heap.
    private static final int LARGE_BYTES_MAX =
            (int) Math.max(SMALL_BYTES_MAX, Math.min(64 << 20, FixedPool.HEAP_BYTES / 8));
    /// A different timestamp makes a record longer by at most this many bytes.
    private static final int RECORD_GROWTH_BYTES_MAX = 10;

    private RepeatedBatches() {}

    /// The result of checking a batch with an already used sequence against the log.
    public sealed interface RepeatVerdict {
        /// The batch is a retry of `first`.
        record Retry(Appended first) implements RepeatVerdict {}

        /// Other records already have the batch's sequence numbers.
        record Reused() implements RepeatVerdict {}

        /// The batch is none of the producer's last five batches, and no record contradicts it.
        record Old() implements RepeatVerdict {}

        /// The batch may be one of the producer's last five, or may never have arrived. Neither the table nor
        /// the log can tell.
        record Uncertain() implements RepeatVerdict {}

        /// The batch has to be sent again, because the heap has no room for the comparison now.
        record Busy() implements RepeatVerdict {}
    }

    /// Compares a [SequenceCheckResult.Duplicate] with the stored batch.
    ///
    /// @param timestampMillis the timestamp of the batch at `first`
    public static RepeatVerdict judge(
            WorkMemory work, PartitionLog log, ByteBuffer batch, Offset first, long timestampMillis) {
        var header = RecordBatch.of(batch);
        var stored = new Appended(
                header.baseSequence(),
                ProducerTable.lastSequence(header),
                first.value(),
                first.value() + header.lastOffsetDelta(),
                timestampMillis);
        return compare(work, log, header, List.of(stored)).orElse(new RepeatVerdict.Retry(stored));
    }

    /// Compares a [SequenceCheckResult.OldDuplicate] with the log. It can be one of the last five batches if the table
    /// has fewer, as after the snapshot of a version before 0.4.0.
    public static RepeatVerdict judgeOld(WorkMemory work, PartitionLog log, ByteBuffer batch) {
        var header = RecordBatch.of(batch);
        var known = log.admission().batchesInEpochOf(header);
        if (known.isEmpty()) {
            // A later batch of the same append has started a new producer epoch.
            return compare(
                            work,
                            log,
                            header,
                            search(log, header, log.logEndOffset().value()).batches())
                    .orElse(new RepeatVerdict.Uncertain());
        }
        var oldest = known.getFirst();
        // Each sequence between this batch and `oldest` took an offset, so the search can skip that many.
        var between = Math.max(0, oldest.baseSequence() - ProducerTable.lastSequence(header) - 1L);
        var search = search(log, header, oldest.baseOffset() - between);
        return compare(work, log, header, search.batches()).orElseGet(() -> {
            if (known.size() == ProducerTable.BATCHES_KEPT) {
                return new RepeatVerdict.Old();
            }
            if (!search.batches().isEmpty()) {
                var first = search.batches().getFirst();
                return hasNumbersOf(header, first) ? new RepeatVerdict.Retry(first) : new RepeatVerdict.Old();
            }
            // A table that is complete for this leader epoch begins with the producer's first batch in it.
            var beganHere = log.epochAt(new Offset(oldest.baseOffset())).equals(log.latestEpoch())
                    && !log.admission().hasDroppedBatchesOf(header);
            return beganHere || search.sawAll() ? new RepeatVerdict.Old() : new RepeatVerdict.Uncertain();
        });
    }

    private static SequenceSearch.Result search(PartitionLog log, RecordBatch batch, long before) {
        try {
            return SequenceSearch.run(log.state().view(), batch, before);
        } catch (IOException unreadable) {
            return new SequenceSearch.Result(List.of(), false);
        }
    }

    private static boolean hasNumbersOf(RecordBatch batch, Appended stored) {
        return stored.baseSequence() == batch.baseSequence()
                && stored.lastSequence() == ProducerTable.lastSequence(batch);
    }

    /// Returns empty if the batch may be a retry.
    private static Optional<RepeatVerdict> compare(
            WorkMemory work, PartitionLog log, RecordBatch batch, List<Appended> stored) {
        try {
            if (stored.isEmpty()
                    || log.holds(batch.slice(), new Offset(stored.getFirst().baseOffset()))) {
                return Optional.empty();
            }
            try {
                return compare(log, batch, stored, SMALL_BYTES_MAX);
            } catch (DecompressedTooLargeException large) {
                return work.run(3L * LARGE_BYTES_MAX, Duration.ZERO, () -> compareLarge(log, batch, stored))
                        .orElse(Optional.of(new RepeatVerdict.Busy()));
            }
        } catch (IOException | MalformedBatchException unknown) {
            return Optional.empty();
        }
    }

    private static Optional<RepeatVerdict> compareLarge(PartitionLog log, RecordBatch batch, List<Appended> stored)
            throws MalformedBatchException {
        try {
            return compare(log, batch, stored, LARGE_BYTES_MAX);
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    private static Optional<RepeatVerdict> compare(
            PartitionLog log, RecordBatch batch, List<Appended> stored, int bytesMax)
            throws IOException, MalformedBatchException {
        var sent = RecordReader.open(batch, bytesMax);
        // Equal records are about equally large, so a much larger batch with the same numbers need not be read.
        var equalBytesMax = sent.unpacked().limit() + RECORD_GROWTH_BYTES_MAX * batch.recordCount();
        sent.next();
        for (var first : stored) {
            var isWhole = hasNumbersOf(batch, first);
            try {
                var kept = read(log, first, isWhole ? Math.max(SMALL_BYTES_MAX, equalBytesMax) : bytesMax);
                if (kept.isPresent() && differ(kept.get(), sent, first.baseSequence() - batch.baseSequence())) {
                    return Optional.of(new RepeatVerdict.Reused());
                }
            } catch (DecompressedTooLargeException larger) {
                if (!isWhole) {
                    throw larger;
                }
                return Optional.of(new RepeatVerdict.Reused());
            }
        }
        return Optional.empty();
    }

    /// The records that deletion and compaction have left of a batch.
    private static Optional<RecordReader> read(PartitionLog log, Appended batch, int bytesMax)
            throws IOException, MalformedBatchException {
        if (!(log.read(new Offset(batch.lastOffset()), 1, log.logEndOffset()) instanceof ReadResult.Slice(var slice))) {
            return Optional.empty();
        }
        try (slice) {
            if (slice.isEmpty() || slice.baseOffset().value() != batch.baseOffset()) {
                return Optional.empty();
            }
            // No codec expands its input by a quarter, so a larger batch would exceed the limit.
            if (slice.length() > bytesMax + bytesMax / 4) {
                throw new DecompressedTooLargeException(bytesMax);
            }
            var bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            var stored = RecordBatch.parse(bytes.flip());
            return stored.crcIsValid() ? Optional.of(RecordReader.open(stored, bytesMax)) : Optional.empty();
        }
    }

    /// @param sent on a record; moves forwards only
    /// @param shift the index in `sent` of the sequence with which the stored batch begins
    private static boolean differ(RecordReader kept, RecordReader sent, int shift) throws MalformedBatchException {
        while (kept.next()) {
            var index = kept.offsetDelta() + shift;
            while (sent.offsetDelta() < index) {
                if (!sent.next()) {
                    return false;
                }
            }
            if (sent.offsetDelta() == index
                    && !(Objects.equals(kept.key(), sent.key())
                            && Objects.equals(kept.value(), sent.value())
                            && kept.headers().equals(sent.headers()))) {
                return true;
            }
        }
        return false;
    }
}
