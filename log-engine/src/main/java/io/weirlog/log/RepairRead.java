package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.BatchRewriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One read of a log for the repair of another replica, from one segment.
final class RepairRead {
    private final LogContext context;
    private final LogView view;
    private final RepairTarget target;
    private final RepairRequest request;
    private final long from;
    /// If true, each batch's header has to name the requested epoch.
    private final boolean lacksEpochs;

    private final EpochHistory epochs;
    private final BatchRewriter rewriter = new BatchRewriter();

    RepairRead(LogContext context, LogView view, RepairTarget target, RepairRequest request) {
        this.context = context;
        this.view = view;
        this.target = target;
        this.request = request;
        this.from = request.range().from().value();
        this.lacksEpochs = target.isRemnant() && view.epochs().latest().isEmpty();
        this.epochs = lacksEpochs ? EpochHistory.EMPTY.begin(request.epoch(), Offset.ZERO) : view.epochs();
    }

    /// See [LogRepair#read].
    RepairAnswer answer(int bytesMax) throws IOException {
        if (from < view.logStartOffset()) {
            // A lost front must not look deleted, or the other replica would delete its copy too.
            var start = new Offset(view.logStartOffset());
            return target.isRemnant() ? new RepairAnswer.Damaged(start) : new RepairAnswer.Deleted(start);
        }
        if (from >= view.logEndOffset() && target.hasTail(view, view.segmentCount() - 1)) {
            return answerFromTail(bytesMax);
        }
        var epochEnd = epochs.endOf(request.epoch(), new Offset(view.logEndOffset()));
        var to = Math.min(epochEnd.endOffset().value(), request.range().to().value());
        if (epochs.startOf(request.epoch()).isEmpty() || from >= Math.min(to, view.logEndOffset())) {
            return new RepairAnswer.Absent();
        }
        var index = view.segmentIndexOf(from);
        to = Math.min(to, view.endOffset(index));
        if (request.mayBeCleaned()) {
            to = Math.min(to, view.firstOpenTransaction().orElse(to));
        }
        if (from >= to) {
            return new RepairAnswer.Declined();
        }
        return retainAndRead(index, to, bytesMax);
    }

    /// Reads the batches that a [DamagedLog] has beyond its view, which may be in later segments.
    private RepairAnswer answerFromTail(int bytesMax) throws IOException {
        var wanted = request.range();
        if (!epochs.epochAt(wanted.from()).equals(Optional.of(request.epoch()))) {
            return new RepairAnswer.Absent();
        }
        var epochEnd = epochs.endOf(request.epoch(), wanted.to()).endOffset();
        var to = Math.min(epochEnd.value(), wanted.to().value());
        var base = context.storage().list(context.directory()).stream()
                .flatMapToLong(name -> LogFileNames.baseOffset(name, LogFileNames.LOG).stream())
                .filter(each -> each <= from)
                .max()
                .orElse(0);
        if (base <= view.active().baseOffset()) {
            return retainAndRead(view.segmentCount() - 1, to, bytesMax);
        }
        var sizeBytes = context.storage().sizeBytes(context.segmentFile(base, LogFileNames.LOG));
        var later = Segment.completed(context, base, (int) Math.min(sizeBytes, Integer.MAX_VALUE), base);
        try {
            var unsynced = LogView.of(new Segment[] {later}, base, later.completedBytes(), view.epochs());
            return new RepairRead(context, unsynced, target, request).read(0, to, bytesMax);
        } finally {
            later.leave();
        }
    }

    private RepairAnswer retainAndRead(int index, long to, int bytesMax) throws IOException {
        if (!view.segment(index).retain()) {
            return new RepairAnswer.Unavailable();
        }
        try {
            return read(index, to, bytesMax);
        } finally {
            view.segment(index).release();
        }
    }

    private RepairAnswer read(int index, long to, int bytesMax) throws IOException {
        var aborted = new ArrayList<AbortedTransaction>();
        if (request.mayBeCleaned() && target.isRecovered() && !LogReader.collectAborted(view, from, to, aborted)) {
            return new RepairAnswer.Unavailable();
        }
        var transactions = new KnownTransactions(List.of(), aborted);
        var cursor = cursorAtFrom(index);
        var found = new ByteArrayOutputStream();
        var next = from;
        var isInTail = from >= view.logEndOffset();
        while (next < to && found.size() < bytesMax) {
            var reached = cursor.nextOffset();
            // Nothing confirms a gap in the tail: a wrong base offset looks the same.
            if (!cursor.next() || (isInTail && followsGapInTail(cursor, reached))) {
                if (isInTail && next == from) {
                    return new RepairAnswer.Absent();
                }
                break;
            }
            var hole = cursor.hole();
            if (hole.isPresent()) {
                context.damage().report(hole.get());
                if (hole.get().to().value() <= from) {
                    continue;
                }
                return next == from ? new RepairAnswer.Damaged(hole.get().to()) : batches(found, next);
            }
            var batch = cursor.batch();
            if (batch.baseOffset() >= to) {
                next = to;
            } else if (batch.nextOffset() > from) {
                if (lacksEpochs && batch.leaderEpoch() != request.epoch().value()) {
                    return next == from
                            ? new RepairAnswer.Damaged(new Offset(batch.nextOffset()))
                            : batches(found, next);
                }
                if (request.mayBeCleaned() && batch.isTransactional() && !target.isRecovered()) {
                    break;
                }
                var bytes = transactions.isAborted(batch) ? rewriter.empty(batch) : batch.slice();
                var copy = new byte[bytes.remaining()];
                bytes.get(copy);
                found.writeBytes(copy);
                next = Math.min(to, batch.nextOffset());
            }
        }
        return next == from ? new RepairAnswer.Unavailable() : batches(found, next);
    }

    private boolean followsGapInTail(SalvageCursor cursor, long reached) {
        return cursor.hole().isEmpty()
                && cursor.batch().baseOffset() > reached
                && cursor.batch().nextOffset() > view.logEndOffset();
    }

    private RepairAnswer batches(ByteArrayOutputStream found, long next) {
        // Read `deletes()` after the view, because compaction records a dropped delete before it swaps the segment.
        return new RepairAnswer.Batches(
                ByteBuffer.wrap(found.toByteArray()),
                new Offset(next),
                target.deletes().end());
    }

    private SalvageCursor cursorAtFrom(int index) throws IOException {
        var cursor = new SalvageCursor(context, view, index, target.hasTail(view, index));
        if (target.isRecovered()) {
            try (var headers = SegmentLookup.in(view, index).walkFrom(from)) {
                if (headers.startPosition() > 0 && headers.next()) {
                    headers.validateCrc(); // The base offset is certain only if the offset delta is intact.
                    cursor.seek(headers.position(), headers.header().baseOffset());
                }
            } catch (DamagedLogException e) {
                context.damage().report(e); // The cursor then scans from the start of the segment.
            }
        }
        return cursor;
    }
}
