package io.weirlog.log;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.DiskFull;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Recovers a log after an unclean shutdown: validates the segments from a given one on, and truncates a torn tail.
final class UncleanStart {
    private final LogContext context;
    private final List<Long> bases;
    private final int first;
    private final long syncedEnd;
    private final List<EpochHistory.Entry> epochs = new ArrayList<>();
    private final SegmentScan scan;
    private final List<Scanned> good = new ArrayList<>();
    private final List<SegmentIndexes> created = new ArrayList<>();
    private Optional<RecoveryPoints.Prefix> skipped = Optional.empty();
    private long scannedBytes;
    private long cutBytes;
    private String cutReason = "";

    private record Scanned(long baseOffset, SegmentIndexes indexes, int validBytes, long endOffset) {}

    /// @param segments the scanned ones that remain, of which the last is the active one
    record Result(
            List<Segment> segments,
            int activeBytes,
            long endOffset,
            List<EpochHistory.Entry> epochs,
            Optional<OffsetRange> skipped,
            long scannedBytes,
            long cutBytes,
            String cutReason) {}

    /// @param bases the base offsets of all segments
    /// @param first the first of them that is to be checked
    /// @param syncedEnd below this offset nothing may be missing
    /// @param producers follows the scan
    UncleanStart(
            LogContext context,
            List<Long> bases,
            int first,
            long syncedEnd,
            Optional<EpochHistory> knownEpochs,
            ScannedProducers producers) {
        this.context = context;
        this.bases = bases;
        this.first = first;
        this.syncedEnd = syncedEnd;
        this.scan = new SegmentScan(context.offsetsMayHaveGaps(), knownEpochs, bases.get(first), epochs, producers);
    }

    /// @param skippable the part of the first segment that recovery points describe
    Result recover(LogHints hints, Optional<RecoveryPoints.Prefix> skippable) throws IOException {
        skipped = skippable;
        var finished = false;
        var segments = new ArrayList<Segment>();
        try {
            scanAll(hints);
            for (var i = 0; i < good.size(); i++) {
                var scanned = good.get(i);
                var segment = Segment.active(context, scanned.baseOffset(), scanned.indexes());
                segments.add(segment);
                writeUnsyncedAgain(segment, scanned);
                if (i < good.size() - 1) {
                    segment.complete(scanned.validBytes(), scanned.endOffset());
                }
            }
            finished = true;
            return new Result(
                    segments,
                    good.getLast().validBytes(),
                    scan.nextOffset(),
                    epochs,
                    skipped.map(prefix ->
                            OffsetRange.of(bases.get(first), prefix.last().endOffset())),
                    scannedBytes,
                    cutBytes,
                    cutReason);
        } finally {
            if (!finished) {
                segments.forEach(Segment::release);
                created.forEach(SegmentIndexes::close);
            }
        }
    }

    /// Writes the batches from the synced offset on once more, as they were read.
    ///
    /// After a failed sync the kernel keeps the unwritten pages but marks them clean. A process that restarts
    /// without a reboot then reads valid batches, and syncing them succeeds although the device lacks them.
    /// Rewriting makes the pages dirty, so that the next sync really writes them; until then they do not count as
    /// synced. The CRC detects a page that was evicted after the scan.
    private void writeUnsyncedAgain(Segment segment, Scanned scanned) throws IOException {
        if (scanned.endOffset() <= syncedEnd || context.config().durability() != Durability.FSYNC) {
            return;
        }
        var lookup = new SegmentLookup(segment, scanned.validBytes(), scanned.endOffset());
        try (var headers = lookup.walkFrom(syncedEnd)) {
            while (headers.next()) {
                if (headers.header().lastOffset() < syncedEnd) {
                    continue;
                }
                segment.writer().write(headers.position(), headers.readBatch().slice());
            }
        }
    }

    private void scanAll(LogHints hints) throws IOException {
        var watermark = hints.watermark().value();
        for (var i = first; i < bases.size(); i++) {
            var base = bases.get(i);
            var file = context.segmentFile(base, LogFileNames.LOG);
            var indexes = i == first ? firstIndexes() : emptyIndexes(base);
            var prefix = i == first ? skipped : Optional.<RecoveryPoints.Prefix>empty();
            scannedBytes += context.storage().sizeBytes(file)
                    - prefix.map(part -> part.last().endPosition()).orElse(0);
            var ends = i + 1 < bases.size()
                    ? new SegmentScan.Ends(bases.get(i + 1), List.of())
                    : new SegmentScan.Ends(Long.MAX_VALUE, List.of(syncedEnd, watermark));
            var outcome = scan.scan(context.storage(), file, base, ends, indexes, prefix);
            // A segment that does not continue the log is dropped as a whole.
            var keep = i == first || base == scan.nextOffset() || outcome.validBytes() > 0;
            if (keep) {
                good.add(new Scanned(base, indexes, outcome.validBytes(), scan.nextOffset()));
            } else {
                indexes.close();
            }
            if (outcome.problem().isPresent()) {
                var mayBeTorn = hints.prefix() == LogHints.Prefix.MAY_BE_TORN && !outcome.isWrongBit();
                checkNothingSyncedIsLost(
                        mayBeTorn ? syncedEnd : syncedEndWith(hints),
                        base,
                        outcome.validBytes(),
                        outcome.problem().get());
                if (outcome.isWrongBit() && hints.keepsDamagedEnd()) {
                    throw new LogOpenException(new LogOpenFailure.DamagedEnd(
                            file,
                            outcome.validBytes(),
                            new Offset(scan.nextOffset()),
                            outcome.problem().get()));
                }
                cutReason = file.getFileName() + " from byte " + outcome.validBytes() + ": "
                        + outcome.problem().get();
                cut(
                        keep ? i + 1 : i,
                        keep ? base : good.getLast().baseOffset(),
                        good.getLast().validBytes());
                return;
            }
        }
        checkNothingSyncedIsLost(syncedEnd, bases.getLast(), good.getLast().validBytes(), "the log ends too early");
    }

    /// Restores the indexes of the skipped part. If that fails, nothing is skipped: a scan can do with sparser indexes.
    private SegmentIndexes firstIndexes() throws IOException {
        var indexes = emptyIndexes(bases.get(first));
        try {
            if (skipped.isEmpty() || indexes.restore(skipped.get().points())) {
                return indexes;
            }
        } catch (IOException e) {
            if (!DiskFull.isCauseOf(e)) {
                throw e;
            }
        }
        indexes.close();
        skipped = Optional.empty();
        return emptyIndexes(bases.get(first));
    }

    private SegmentIndexes emptyIndexes(long base) throws IOException {
        var indexes = SegmentIndexes.create(context, base);
        created.add(indexes);
        return indexes;
    }

    /// Returns the end up to which a [DamagedLog] is repaired, and saves it as the synced offset. Without syncs, a torn
    /// write can look like a wrong bit. The synced offset then stays, so that a repair can still give the batch up.
    private long syncedEndWith(LogHints hints) throws IOException {
        var hintedEnd = hints.watermark().value();
        if (hintedEnd <= Math.max(syncedEnd, scan.nextOffset())) {
            return syncedEnd;
        }
        if (hints.prefix() != LogHints.Prefix.SYNCED) {
            syncSegments();
        }
        if (hints.prefix() == LogHints.Prefix.MAY_BE_TORN && context.config().durability() != Durability.FSYNC) {
            return hintedEnd;
        }
        if (first + 1 < bases.size()) {
            ScanMarker.write(context, bases.get(first));
        }
        try (var file = new SyncedOffsetFile(context.storage(), context.directory())) {
            file.write(hintedEnd);
        }
        return hintedEnd;
    }

    private void syncSegments() throws IOException {
        for (var base : bases.subList(first, bases.size())) {
            try (var file = context.storage().openForWrite(context.segmentFile(base, LogFileNames.LOG))) {
                file.syncData();
            }
        }
        context.storage().syncDirectory(context.directory());
    }

    private void checkNothingSyncedIsLost(long end, long base, int position, String problem) throws LogOpenException {
        if (scan.nextOffset() < end) {
            throw new LogOpenException(new LogOpenFailure.CorruptMiddle(
                    context.segmentFile(base, LogFileNames.LOG),
                    position,
                    new Offset(scan.nextOffset()),
                    new Offset(end),
                    problem));
        }
    }

    /// Cuts the last good segment and removes all segments from number `removeFrom` on, so that no crash brings any
    /// of it back (L5). The newest are deleted first, so a crash again leaves a log with a torn end.
    private void cut(int removeFrom, long lastBase, int validBytes) throws IOException {
        var storage = context.storage();
        for (var i = bases.size() - 1; i >= removeFrom; i--) {
            var base = bases.get(i);
            cutBytes += storage.sizeBytes(context.segmentFile(base, LogFileNames.LOG));
            for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
                storage.delete(context.segmentFile(base, suffix));
            }
        }
        try (var file = storage.openForWrite(context.segmentFile(lastBase, LogFileNames.LOG))) {
            cutBytes += file.sizeBytes() - validBytes;
            file.truncate(validBytes);
            file.syncData();
        }
        storage.syncDirectory(context.directory());
    }
}
