package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads segments from front to end, checks every batch as far as it can be checked, and builds the indexes.
///
/// The CRC covers neither base offset nor length nor epoch: these have to continue what came before.
final class SegmentScan {
    private final boolean gapsAllowed;
    private final Optional<EpochHistory> knownEpochs;
    private final List<EpochHistory.Entry> epochs;
    private final ScannedProducers producers;
    private long nextOffset;
    private int lastEpoch;

    /// @param knownEpochs the checkpointed epochs. Every batch must match them, because they are written first
    /// @param epochs receives the first batch of each epoch
    /// @param producers receives every batch
    SegmentScan(
            boolean gapsAllowed,
            Optional<EpochHistory> knownEpochs,
            long firstOffset,
            List<EpochHistory.Entry> epochs,
            ScannedProducers producers) {
        this.gapsAllowed = gapsAllowed;
        this.knownEpochs = knownEpochs;
        this.nextOffset = firstOffset;
        this.epochs = epochs;
        this.producers = producers;
    }

    /// One past the last good record.
    long nextOffset() {
        return nextOffset;
    }

    /// The bounds on a segment's offsets that are known without reading it.
    ///
    /// @param limit the base offset of the next segment
    /// @param ofBatches offsets at which a batch has ended, unless compaction has removed it
    record Ends(long limit, List<Long> ofBatches) {}

    /// The length of a segment's valid prefix, and the problem that follows it.
    ///
    /// @param isWrongBit whether the problem is a [WrongBit], and so no torn write
    record Result(int validBytes, Optional<String> problem, boolean isWrongBit) {
        Result(int validBytes, Optional<String> problem) {
            this(validBytes, problem, false);
        }
    }

    /// @param skipped the part that `indexes` already cover
    Result scan(
            Storage storage,
            Path file,
            long baseOffset,
            Ends ends,
            SegmentIndexes indexes,
            Optional<RecoveryPoints.Prefix> skipped)
            throws IOException {
        // This holds for compacted logs too: compaction leaves no gaps between segments.
        if (baseOffset != nextOffset) {
            return new Result(
                    0, Optional.of("the segment begins at offset " + baseOffset + ", expected " + nextOffset));
        }
        producers.beginSegment(baseOffset);
        try (var in = storage.openForRead(file);
                var arena = Arena.ofConfined()) {
            var sizeBytes = in.sizeBytes();
            if (sizeBytes > Integer.MAX_VALUE) {
                return new Result(0, Optional.of("the segment has " + sizeBytes + " bytes"));
            }
            if (sizeBytes == 0) {
                nextOffset = baseOffset;
                return new Result(0, Optional.empty());
            }
            var segment = in.map(arena, sizeBytes).asByteBuffer();
            if (skipped.isPresent()) {
                producers.skip(skipped.get());
                nextOffset = skipped.get().last().endOffset();
                return scan(segment, skipped.get().last().endPosition(), baseOffset, ends, indexes);
            }
            return scan(segment, 0, baseOffset, ends, indexes);
        } catch (InternalError e) {
            // The JVM throws this error if a mapped page cannot be read.
            throw new UnreadableLogException(file, 0, new IOException("a mapped page cannot be read", e));
        }
    }

    private Result scan(ByteBuffer segment, int from, long baseOffset, Ends ends, SegmentIndexes indexes)
            throws IOException {
        var end = segment.limit();
        var at = from;
        while (at < end) {
            var batch = RecordBatch.at(segment, at);
            var problem = problemOf(batch, end - at, baseOffset);
            if (problem.isPresent()) {
                return new Result(at, problem, WrongBit.explains(segment.slice(at, end - at)));
            }
            if (batch.baseOffset() > nextOffset && hasMoved(segment, at + batch.sizeBytes(), batch, ends)) {
                return new Result(at, Optional.of("a batch at offset " + batch.baseOffset() + " has moved"), true);
            }
            if (!isDeleted(batch)) {
                takeEpoch(batch);
            }
            nextOffset = batch.nextOffset();
            indexes.add(batch, at);
            producers.take(batch);
            at += batch.sizeBytes();
        }
        return new Result(at, Optional.empty());
    }

    /// Whether the batch precedes the epoch checkpoint. Its epoch is then ignored, because no repair can validate it.
    private boolean isDeleted(RecordBatch batch) {
        return knownEpochs.isPresent() && knownEpochs.get().beginsAfter(batch);
    }

    private void takeEpoch(RecordBatch batch) {
        if (batch.leaderEpoch() > lastEpoch || epochs.isEmpty()) {
            // Do not use the batch's base offset, because the epoch may have begun in a compacted gap before it.
            epochs.add(new EpochHistory.Entry(new LeaderEpoch(batch.leaderEpoch()), new Offset(nextOffset)));
        }
        lastEpoch = batch.leaderEpoch();
    }

    /// Whether damage has raised the batch's base offset. That looks like a compaction gap, but the batch then overlaps
    /// its successor, or would end at a known batch boundary only without the gap.
    private boolean hasMoved(ByteBuffer segment, int successorAt, RecordBatch batch, Ends ends) {
        var bytesLeft = segment.limit() - successorAt;
        if (bytesLeft >= BatchFormat.HEADER_BYTES) {
            var successor = RecordBatch.at(segment, successorAt);
            var sizeBytes = successor.sizeBytes();
            if (sizeBytes >= BatchFormat.HEADER_BYTES && sizeBytes <= bytesLeft) {
                if (successor.baseOffset() >= batch.nextOffset()) {
                    return false;
                } else if (successor.crcIsValid()
                        || (successor.magic() == BatchFormat.MAGIC && successor.baseOffset() > nextOffset)) {
                    // An overlap with a damaged successor counts too, unless a torn write explains its offset.
                    return true;
                }
            }
        }
        var known = ends.ofBatches();
        return batch.nextOffset() > ends.limit()
                || (!known.contains(batch.nextOffset()) && known.contains(nextOffset + batch.lastOffsetDelta() + 1));
    }

    private Optional<String> problemOf(RecordBatch batch, int bytesLeft, long segmentBase) {
        if (bytesLeft < BatchFormat.HEADER_BYTES) {
            return Optional.of("a batch header is cut off");
        }
        var sizeBytes = batch.sizeBytes();
        if (sizeBytes < BatchFormat.HEADER_BYTES || sizeBytes > bytesLeft) {
            return Optional.of("a batch claims " + sizeBytes + " bytes, " + bytesLeft + " are left");
        }
        if (batch.magic() != BatchFormat.MAGIC) {
            return Optional.of("a batch has the format (magic) " + batch.magic());
        }
        if (!batch.crcIsValid()) {
            return Optional.of("a batch's CRC is wrong");
        }
        var base = batch.baseOffset();
        if (base != nextOffset && !(gapsAllowed && base > nextOffset)) {
            return Optional.of("a batch begins at offset " + base + ", expected " + nextOffset);
        }
        if (batch.lastOffsetDelta() < 0 || batch.lastOffset() - segmentBase > Integer.MAX_VALUE) {
            return Optional.of("a batch ends at offset " + batch.lastOffset());
        }
        if (batch.leaderEpoch() < lastEpoch && !isDeleted(batch)) {
            return Optional.of("a batch of epoch " + batch.leaderEpoch() + " follows one of epoch " + lastEpoch);
        }
        return knownEpochs.flatMap(history -> history.problemOf(batch));
    }
}
