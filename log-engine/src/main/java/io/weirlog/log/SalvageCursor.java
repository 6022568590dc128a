package io.weirlog.log;

import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Walks over a segment that may be damaged, and divides its offsets into sound batches and holes.
///
/// A sound batch has a valid CRC, the epoch of its offset, and offsets that fit its neighbours. After damage the walk
/// continues at the first sound batch that one of these leads to:
///
/// 1. the lengths of the damaged batches,
/// 2. the CRC of the damaged batch, if only its length is wrong,
/// 3. the offset index.
///
/// It never searches the bytes for a header, because a record's value may contain batches.
final class SalvageCursor {
    private static final int LENGTHS_FOLLOWED_MAX = 1024;
    /// Up to this many consecutive damaged batches are skipped without losing a sound neighbour.
    private static final int NEIGHBOURS_MAX = 4;
    private static final int CRC_SEARCH_BYTES_MAX = 16 << 20;

    private final LogContext context;
    private final EpochHistory epochs;
    private final Segment segment;
    private final SegmentWindow window;
    private final int end;
    private final long endOffset;
    private final boolean hasGaps;
    private final boolean hasTail;

    private int at;
    private int next;
    private long nextOffset;
    private @Nullable OffsetRange hole;

    private enum Result {
        SOUND,
        DAMAGED,
        /// The batch overlaps its successor in a log with gaps, so either base offset may be the wrong one.
        OVERLAPS_NEXT
    }

    /// @param index the index of a segment that the caller has retained
    /// @param hasTail whether unsynced batches may follow the view's end offset. Damage among them is a torn end
    SalvageCursor(LogContext context, LogView view, int index, boolean hasTail) {
        this.context = context;
        this.epochs = view.epochs();
        this.segment = view.segment(index);
        this.end = view.endPosition(index);
        this.endOffset = view.endOffset(index);
        this.window = new SegmentWindow(segment, end);
        this.hasGaps = context.offsetsMayHaveGaps();
        this.hasTail = hasTail;
        this.nextOffset = segment.baseOffset();
    }

    /// Continues at a batch whose position and base offset are known.
    void seek(int position, long baseOffset) {
        next = position;
        nextOffset = baseOffset;
    }

    /// Moves to the next sound batch or hole; false at the end.
    boolean next() throws IOException {
        at = next;
        hole = null;
        var verdict = judge(at, false, nextOffset);
        if (verdict == Result.SOUND) {
            next = at + batch().sizeBytes();
            nextOffset = batch().nextOffset();
            return true;
        }
        if (nextOffset >= endOffset) {
            return false;
        }
        next = resume(verdict == Result.OVERLAPS_NEXT ? at + window.batchAt(at).sizeBytes() : at);
        var holeEnd = next == end ? endOffset : window.batchAt(next).baseOffset();
        if (holeEnd > endOffset) {
            next = end;
            holeEnd = endOffset;
        }
        hole = OffsetRange.of(nextOffset, holeEnd);
        nextOffset = holeEnd;
        return true;
    }

    /// Empty if the cursor is at a sound batch.
    Optional<OffsetRange> hole() {
        return Optional.ofNullable(hole);
    }

    /// The sound batch; valid until the next step.
    RecordBatch batch() {
        return window.batchAt(at);
    }

    /// The offset at which the last step has ended.
    long nextOffset() {
        return nextOffset;
    }

    /// The bytes that the last step has passed.
    int sizeBytes() {
        return next - at;
    }

    /// The position at which the last step has begun.
    int position() {
        return at;
    }

    /// Whether the file has this batch at a position, with one wrong bit at most.
    boolean hasCopyAt(long position, RecordBatch batch) throws IOException {
        if (position + batch.sizeBytes() > end || !window.load((int) position, batch.sizeBytes())) {
            return false;
        }
        var stored = window.slice((int) position, batch.sizeBytes());
        var sound = batch.slice();
        var wrongBits = 0;
        for (var i = 0; i < batch.sizeBytes() && wrongBits <= 1; i++) {
            wrongBits += Integer.bitCount((stored.get(i) ^ sound.get(i)) & 0xff);
        }
        return wrongBits <= 1;
    }

    /// Whether the walk has passed all bytes. It stops earlier at a torn end.
    boolean isAtEndOfFile() {
        return next == end;
    }

    /// Whether the headers in the current hole lead to the end of the file and to the end offset, so that no tail hides
    /// in it.
    boolean holeEndsWithFile() throws IOException {
        var position = at;
        for (var i = 0; i < LENGTHS_FOLLOWED_MAX && next == end; i++) {
            var sizeBytes = claimedBytes(position);
            if (sizeBytes == 0 || position + sizeBytes == end) {
                return sizeBytes > 0 && window.batchAt(position).nextOffset() == endOffset;
            }
            position += sizeBytes;
        }
        return false;
    }

    /// Leaves a batch loaded unless it is damaged.
    ///
    /// @param countedOffset where the batches before it end, as far as that is certain
    private Result judge(int position, boolean afterDamage, long countedOffset) throws IOException {
        if (!loadIntact(position)) {
            return Result.DAMAGED;
        }
        var batch = window.batchAt(position);
        var base = batch.baseOffset();
        var limit = hasTail ? segment.baseOffset() + Integer.MAX_VALUE : endOffset;
        var continues = afterDamage ? base > nextOffset : base == nextOffset || (hasGaps && base > nextOffset);
        if (!continues || base >= limit || batch.lastOffsetDelta() < 0 || batch.lastOffsetDelta() >= limit - base) {
            return Result.DAMAGED;
        }
        if (epochs.problemOf(batch).isPresent()) {
            return Result.DAMAGED;
        }
        var batchEnd = position + batch.sizeBytes();
        var batchEndOffset = batch.nextOffset();
        if (batchEnd == end) {
            // A segment's last batch must end where the next segment begins. Otherwise the file was shortened, or the
            // batch's base offset is damaged.
            var isPlaced = batchEndOffset >= endOffset || (base == countedOffset && !hasGaps);
            var hasMoved = !afterDamage && base > nextOffset && nextOffset + batch.lastOffsetDelta() + 1 == endOffset;
            return isPlaced && !hasMoved ? Result.SOUND : Result.DAMAGED;
        }
        if (base == nextOffset || !window.load(position, batchEnd - position + Long.BYTES)) {
            return window.load(position, batchEnd - position) ? Result.SOUND : Result.DAMAGED;
        }
        var successor = window.batchAt(batchEnd).baseOffset();
        if (hasGaps) {
            if (successor < batchEndOffset) {
                return Result.OVERLAPS_NEXT;
            }
            var isInDoubt = successor > batchEndOffset && (afterDamage || successor >= endOffset);
            return !isInDoubt || (hasRoomFrom(batchEnd, batchEndOffset) && window.load(position, batchEnd - position))
                    ? Result.SOUND
                    : Result.DAMAGED;
        }
        // An unsynced tail may be torn and has no known end offset, so the offset counted from the start suffices.
        var isPlaced = (hasTail && base == countedOffset) || isConfirmedFrom(batchEnd, batchEndOffset);
        return isPlaced && window.load(position, batchEnd - position) ? Result.SOUND : Result.DAMAGED;
    }

    /// Whether the batches from `start` on fit after `startOffset`, even if damage has raised their first base offsets.
    private boolean hasRoomFrom(int start, long startOffset) throws IOException {
        var position = start;
        var offset = startOffset;
        for (var i = 0; i < NEIGHBOURS_MAX && position < end && loadIntact(position); i++) {
            var batch = window.batchAt(position);
            if (batch.baseOffset() <= offset) {
                return batch.baseOffset() == offset;
            }
            offset += batch.lastOffsetDelta() + 1L;
            position += batch.sizeBytes();
        }
        return hasTail || offset <= endOffset;
    }

    /// Whether the batches from a position on begin at this offset. Their own base offsets may be damaged too.
    private boolean isConfirmedFrom(int start, long startOffset) throws IOException {
        var position = start;
        var offset = startOffset;
        for (var i = 0; i < NEIGHBOURS_MAX && position < end; i++) {
            if (window.load(position, Long.BYTES) && window.batchAt(position).baseOffset() == offset) {
                return true;
            }
            if (!loadIntact(position)) {
                return false;
            }
            offset += window.batchAt(position).lastOffsetDelta() + 1L;
            position += window.batchAt(position).sizeBytes();
        }
        return position == end && offset == endOffset;
    }

    /// Whether a whole batch with a valid CRC is at a position.
    private boolean loadIntact(int position) throws IOException {
        var sizeBytes = claimedBytes(position);
        if (sizeBytes == 0 || window.batchAt(position).magic() != BatchFormat.MAGIC) {
            return false;
        }
        if (sizeBytes > SegmentWindow.BYTES) {
            // Checks the CRC first, so that a damaged length cannot cause a huge allocation.
            var stored = window.batchAt(position).crc();
            var crc = new CRC32C();
            if (!window.addTo(crc, position + BatchFormat.ATTRIBUTES_AT, position + sizeBytes)
                    || crc.getValue() != stored) {
                return false;
            }
        }
        return window.load(position, sizeBytes) && window.batchAt(position).crcIsValid();
    }

    /// The length in the header at a position; 0 if no batch of the segment can have it.
    private int claimedBytes(int position) throws IOException {
        if (!window.load(position, BatchFormat.HEADER_BYTES)) {
            return 0;
        }
        var sizeBytes = window.batchAt(position).sizeBytes();
        return sizeBytes >= BatchFormat.HEADER_BYTES && sizeBytes <= end - position ? sizeBytes : 0;
    }

    /// The position of a sound batch after a damaged one, or the end.
    private int resume(int damaged) throws IOException {
        var found = follow(damaged, LENGTHS_FOLLOWED_MAX, this::claimedBytes);
        if (found == end) {
            found = follow(damaged, NEIGHBOURS_MAX, this::bytesByCrc);
        }
        return found == end ? byIndex(damaged) : found;
    }

    private interface Lengths {
        /// The size of the damaged batch at a position; 0 if it is unknown.
        int at(int position) throws IOException;
    }

    private int follow(int damaged, int batchesMax, Lengths lengths) throws IOException {
        var position = damaged;
        var offset = nextOffset;
        var leastEnd = nextOffset;
        var hasRejected = false;
        var isCounted = true;
        for (var i = 0; i < batchesMax; i++) {
            var sizeBytes = lengths.at(position);
            if (sizeBytes == 0) {
                break;
            }
            var isIntact = hasGaps && loadIntact(position);
            if (!window.load(position, BatchFormat.HEADER_BYTES)) {
                break;
            }
            var header = window.batchAt(position);
            leastEnd = leastEndOf(header, isIntact, leastEnd);
            offset += header.lastOffsetDelta() + 1L;
            isCounted &= header.lastOffsetDelta() + 1L == header.recordCount();
            // One of these is where the damaged batch ends, unless several of its fields are wrong.
            var ends = List.of(offset, header.nextOffset(), header.baseOffset() + header.recordCount());
            position += sizeBytes;
            switch (judge(position, true, isCounted ? offset : nextOffset)) {
                case SOUND -> {
                    var found = window.batchAt(position);
                    if (hasGaps && !hasRejected && found.baseOffset() < leastEnd) {
                        // A base offset lowered by damage looks like a gap before the next batch. `leastEnd` may be
                        // wrong too, so at most one batch is rejected for it.
                        hasRejected = true;
                        continue;
                    }
                    // Neither a successor nor the end offset confirms the last batch of a file with a tail.
                    if (!hasTail || position + found.sizeBytes() < end || ends.contains(found.baseOffset())) {
                        return position;
                    }
                }
                case OVERLAPS_NEXT -> position += claimedBytes(position);
                case DAMAGED -> {}
            }
        }
        return end;
    }

    /// The least offset at which a damaged batch ends, if only one of its fields is wrong.
    ///
    /// @param isIntact whether its CRC is valid, so that only its base offset is in doubt
    private static long leastEndOf(RecordBatch header, boolean isIntact, long leastBase) {
        var offsets = header.lastOffsetDelta() + 1L;
        return isIntact
                ? leastBase + offsets
                : Math.max(leastBase + 1, header.baseOffset() + Math.min(offsets, header.recordCount()));
    }

    private int bytesByCrc(int damaged) throws IOException {
        var found = endByCrc(damaged);
        return found < end ? found - damaged : claimedBytes(damaged);
    }

    /// The position of the header before which a batch's CRC fits, or the end. One field of that header may be damaged.
    private int endByCrc(int damaged) throws IOException {
        if (!window.load(damaged, BatchFormat.HEADER_BYTES)) {
            return end;
        }
        var stored = window.batchAt(damaged).crc();
        var crc = new CRC32C();
        var summed = damaged + BatchFormat.ATTRIBUTES_AT;
        for (var position = damaged + BatchFormat.HEADER_BYTES;
                position - damaged < CRC_SEARCH_BYTES_MAX && window.load(position, BatchFormat.HEADER_BYTES);
                position++) {
            var header = window.batchAt(position);
            if (header.magic() == BatchFormat.MAGIC
                    || (header.baseOffset() > nextOffset && header.baseOffset() - nextOffset <= Integer.MAX_VALUE)) {
                if (!window.addTo(crc, summed, position)) {
                    break;
                }
                summed = position;
                if (crc.getValue() == stored) {
                    return position;
                }
            }
        }
        return end;
    }

    /// Finds the next sound batch in the raw index file. Opening the index could start a rebuild, which would fail.
    private int byIndex(int damaged) throws IOException {
        var entries = readIndex();
        while (entries.remaining() >= OffsetIndex.ENTRY_BYTES) {
            var lastOffset = segment.baseOffset() + entries.getInt();
            var position = entries.getInt();
            if (position > damaged
                    && judge(position, true, nextOffset) == Result.SOUND
                    && window.batchAt(position).lastOffset() == lastOffset) {
                return position;
            }
        }
        return end;
    }

    /// Returns an empty buffer if the index is missing or unreadable.
    private ByteBuffer readIndex() throws SystemLimitException {
        var file = context.segmentFile(segment.baseOffset(), LogFileNames.OFFSET_INDEX);
        try (var in = context.storage().openForRead(file)) {
            var entries = ByteBuffer.allocate(
                    (int) Math.min(in.sizeBytes(), context.config().segmentIndexBytes()));
            in.read(0, entries);
            return entries.flip();
        } catch (SystemLimitException e) {
            throw e;
        } catch (IOException e) {
            return ByteBuffer.allocate(0);
        }
    }
}
