package io.weirlog.log;

import io.weirlog.log.LogFileNames.SwapRange;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/// Replaces segments with their compacted or repaired version (C4). Owner thread only, because it changes the view.
///
/// | Step, each durable before the next | A crash after it is mended by |
/// |---|---|
/// | the new segment is written under names that end in `.cleaned` | deleting them: the log is as it was |
/// | its `.log` is renamed to `‹first›-‹end›.swap` | doing the rest: the log is the new one |
/// | the old segments between these offsets are renamed to `.deleted` | the same |
/// | the indexes and the segment get their names | giving them the names that are missing, or making them anew |
///
/// Current readers are not disturbed: the old files stay open until the last reader releases them.
final class SegmentSwap {
    /// The file descriptors that a swap needs in addition to those of the old segments.
    private static final int FILES = 4;

    private final LogContext context;
    private final LogState state;
    private final LogSyncer syncer;
    private final TransactionChecksums checksums;

    SegmentSwap(LogContext context, LogState state, LogSyncer syncer, TransactionChecksums checksums) {
        this.context = context;
        this.state = state;
        this.syncer = syncer;
        this.checksums = checksums;
    }

    /// Swaps a compacted segment in. Returns false and does nothing if the log no longer has the old segments.
    ///
    /// @param old consecutive completed segments; the new one takes the base offset of the first
    /// @param endOffset one past the last offset of the last of them
    boolean replace(List<Segment> old, long endOffset, CleanedSegment cleaned) throws IOException {
        if (!swap(old, endOffset, cleaned)) {
            return false;
        }
        var base = old.getFirst().baseOffset();
        checksums.forget(base, endOffset);
        checksums.add(base, cleaned.aborted());
        try {
            checksums.storeIfThereIsRoom(state.view());
        } catch (IOException e) {
            throw state.failed(e);
        }
        return true;
    }

    /// Swaps a repaired segment in. Its transaction index is a copy and keeps the old checksum, which reveals whether
    /// the index was damaged too.
    boolean replaceRepaired(Segment old, long endOffset, CleanedSegment repaired) throws IOException {
        return swap(List.of(old), endOffset, repaired);
    }

    private boolean swap(List<Segment> old, long endOffset, CleanedSegment cleaned) throws IOException {
        state.checkWritable();
        var view = state.view();
        var index = view.segmentIndexOf(old.getFirst().baseOffset());
        if (!stillHas(view, index, old)) {
            return false;
        }
        var base = old.getFirst().baseOffset();
        try {
            for (var segment : old) {
                segment.openForReaders();
            }
            syncer.beforeWrite();
            context.needOpenFiles(FILES);
        } catch (IOException e) {
            throw state.failed(e);
        } catch (InternalError e) {
            throw state.poison(e);
        }
        try {
            syncer.beforeRewrite();
            moveFiles(context, old, new SwapRange(base, endOffset), view.logStartOffset());
        } catch (IOException e) {
            throw state.poison(e);
        }
        var replacement = Segment.completed(context, base, cleaned.sizeBytes(), endOffset);
        replacement.expectAborted(cleaned.aborted());
        state.publish(view.replaced(index, old.size(), replacement));
        old.forEach(Segment::release);
        old.forEach(segment -> DeletedSegment.unlinkLater(
                context, segment.baseOffset(), context.config().fileDeleteDelayMillis()));
        return true;
    }

    private static boolean stillHas(LogView view, int index, List<Segment> old) {
        // `old` never includes the active segment, which is empty or has records beyond the clean point (C2).
        if (index + old.size() >= view.segmentCount()) {
            return false;
        }
        for (var i = 0; i < old.size(); i++) {
            if (!view.segment(index + i).equals(old.get(i))) {
                return false;
            }
        }
        return true;
    }

    /// The new segment may lack the records before the log's start, so the trash may take the old ones.
    static void moveFiles(LogContext context, List<Segment> old, SwapRange range, long logStartOffset)
            throws IOException {
        var storage = context.storage();
        new RecoveryPoints(context).deleteBefore(range.endOffset());
        var swap = LogFileNames.swapFile(context.directory(), range);
        storage.rename(context.cleaned().segmentFile(range.baseOffset(), LogFileNames.LOG), swap);
        storage.syncDirectory(context.directory());
        for (var i = 0; i < old.size(); i++) {
            var segment = old.get(i);
            var end = i + 1 < old.size() ? old.get(i + 1).baseOffset() : range.endOffset();
            DeletedSegment.offer(context, segment.file(), segment.baseOffset(), end, logStartOffset);
            DeletedSegment.rename(context, segment.baseOffset());
        }
        storage.syncDirectory(context.directory());
        for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
            var cleaned = context.cleaned().segmentFile(range.baseOffset(), suffix);
            if (storage.exists(cleaned)) {
                storage.rename(cleaned, context.segmentFile(range.baseOffset(), suffix));
            }
        }
        if (storage.exists(context.segmentFile(range.baseOffset(), LogFileNames.TRANSACTION_INDEX))) {
            // Once the swap file is gone, a start deletes an index that still ends in `.cleaned` (P3).
            storage.syncDirectory(context.directory());
        }
        storage.rename(swap, context.segmentFile(range.baseOffset(), LogFileNames.LOG));
        storage.syncDirectory(context.directory());
    }

    /// Completes a swap that a crash has interrupted. Must run before the log is read.
    static void finishInterrupted(LogContext context) throws IOException {
        var storage = context.storage();
        for (var name : storage.list(context.directory())) {
            var range = LogFileNames.swapRange(name);
            if (range.isEmpty()) {
                continue;
            }
            offerFirst(context, range.get().baseOffset());
            deleteSegmentsIn(context, range.get());
            var cleaned = context.cleaned().segmentFile(range.get().baseOffset(), LogFileNames.TRANSACTION_INDEX);
            if (storage.exists(cleaned)) {
                storage.rename(cleaned, context.segmentFile(range.get().baseOffset(), LogFileNames.TRANSACTION_INDEX));
            }
            // The deletions must be durable first: an old segment beside the new one would duplicate records.
            storage.syncDirectory(context.directory());
            storage.rename(context.file(name), context.segmentFile(range.get().baseOffset(), LogFileNames.LOG));
            storage.syncDirectory(context.directory());
        }
    }

    private static void offerFirst(LogContext context, long base) throws IOException {
        var file = context.segmentFile(base, LogFileNames.LOG);
        if (context.storage().exists(file)) {
            var start = OffsetFile.LOG_START.read(context.storage(), context.directory());
            DeletedSegment.offer(context, file, base, TrashedSegment.OPEN_END, start.orElse(0));
        }
    }

    /// Keeps the first segment's transaction index, which may already be the new one. If it is the old one and no new
    /// one exists, it lists only transactions without records, which is harmless.
    private static void deleteSegmentsIn(LogContext context, SwapRange range) throws IOException {
        for (var name : context.storage().list(context.directory())) {
            for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
                var base = LogFileNames.baseOffset(name, suffix);
                var mayBeNew = suffix.equals(LogFileNames.TRANSACTION_INDEX)
                        && base.equals(OptionalLong.of(range.baseOffset()));
                if (base.isPresent()
                        && !mayBeNew
                        && base.getAsLong() >= range.baseOffset()
                        && base.getAsLong() < range.endOffset()) {
                    context.storage().delete(context.file(name));
                }
            }
        }
    }
}
