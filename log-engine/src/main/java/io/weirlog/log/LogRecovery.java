package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Opens a log's directory and recovers the log from its files.
///
/// | Found | Done |
/// |---|---|
/// | nothing, or what a crash has left of making a log | an empty log is made ([NewLog]) |
/// | the marker of a clean shutdown, and a log that ends where it says | nothing is scanned |
/// | anything else | every batch from the segment of the synced offset on is checked, its indexes are made anew |
/// | [RecoveryPoints] too | the check begins at the last one up to the synced offset |
/// | a [ScanMarker] too | the check begins at its segment |
/// | damage at or above the synced offset | that is a torn end: cut, durably (L2, L5) |
/// | a [WrongBit] there, if the [LogHints] ask for it | [LogOpenFailure.DamagedEnd]: nothing is cut |
/// | damage below the synced or [hinted][LogHints] offset | [LogOpenFailure.CorruptMiddle]: nothing is cut (L3) |
final class LogRecovery {
    private final LogContext context;
    private final Storage storage;
    private final LogHints hints;
    private final List<String> foreignFiles = new ArrayList<>();
    private final List<Long> transactionIndexes = new ArrayList<>();
    private final List<Long> scanMarkers = new ArrayList<>();
    private final TransactionChecksums checksums;
    private final List<Segment> opened = new ArrayList<>();
    private ProducerSnapshots snapshots;
    private Optional<LogCharge> charged = Optional.empty();

    /// The recovered log and the report of its recovery.
    ///
    /// @param logStartOffset the checkpointed log start offset, if the log ends before it. The missing records were
    ///     never durable, and the remaining ones were due for deletion
    record Recovered(
            LogView view,
            LogProducers producers,
            long syncedOffset,
            boolean cleanMarkerPresent,
            RecoveryReport report,
            OptionalLong logStartOffset) {
        Recovered(
                LogView view,
                LogProducers producers,
                long syncedOffset,
                boolean cleanMarkerPresent,
                RecoveryReport report) {
            this(
                    view.withFirstOpenTransaction(producers.firstOpenTransaction()),
                    producers,
                    syncedOffset,
                    cleanMarkerPresent,
                    report,
                    OptionalLong.empty());
        }

        Recovered startingAt(long start) {
            if (start > view.logEndOffset()) {
                return new Recovered(view, producers, syncedOffset, cleanMarkerPresent, report, OptionalLong.of(start));
            }
            var trimmed = view.withEpochs(view.epochs().from(new Offset(start))).startingAt(start, 0);
            return new Recovered(trimmed, producers, syncedOffset, cleanMarkerPresent, report);
        }
    }

    LogRecovery(LogContext context, LogHints hints) {
        this.context = context;
        this.storage = context.storage();
        this.hints = hints;
        this.checksums = new TransactionChecksums(context);
        this.snapshots = new ProducerSnapshots(context, List.of());
    }

    Recovered recover() throws IOException {
        if (!storage.exists(context.directory())) {
            storage.createDirectories(context.directory());
        }
        // A start opens thousands of logs, so the directory is listed again only after a change.
        var names = storage.list(context.directory());
        if (names.stream().anyMatch(name -> LogFileNames.swapRange(name).isPresent())) {
            SegmentSwap.finishInterrupted(context);
            names = storage.list(context.directory());
        }
        var bases = listSegments(names);
        if (tidy(names, bases)) {
            names = storage.list(context.directory());
        }
        var newLog = new NewLog(context);
        if (newLog.isToBeMade(names)) {
            return empty(newLog.make(names, hints.firstEpoch()));
        }
        names.stream().filter(LogFileNames::isText).forEach(name -> SmallFiles.mend(storage, context.file(name)));
        checkIdentity();
        checksums.load();
        var start = OffsetFile.LOG_START.read(storage, context.directory());
        var recovered = start.isEmpty()
                ? recover(bases, start)
                : recover(withoutObsolete(bases, start.getAsLong()), start).startingAt(start.getAsLong());
        ScanMarker.delete(context, scanMarkers);
        return recovered;
    }

    /// Releases the segments after a failed recovery, which may be retried indefinitely and so must not leak files.
    void abandon() {
        opened.forEach(Segment::release);
        charged.ifPresent(LogCharge::release);
    }

    /// Fails if the first segments are missing. Other replicas would mistake the later start for a deletion, and delete
    /// their copies too.
    private void checkFrontIsThere(List<Long> bases, long start) throws LogOpenException {
        if (!bases.isEmpty() && bases.getFirst() > start) {
            throw new LogOpenException(new LogOpenFailure.CorruptMiddle(
                    context.segmentFile(bases.getFirst(), LogFileNames.LOG),
                    0,
                    new Offset(start),
                    new Offset(bases.getFirst()),
                    "the segments before it are gone"));
        }
    }

    /// Deletes the segments before the log start. This comes first, because a crash may have left gaps between them.
    private List<Long> withoutObsolete(List<Long> bases, long start) throws IOException {
        checkFrontIsThere(bases, start);
        var kept = 0;
        while (kept < bases.size() - 1 && bases.get(kept + 1) <= start) {
            var file = context.segmentFile(bases.get(kept), LogFileNames.LOG);
            DeletedSegment.offer(context, file, bases.get(kept), bases.get(kept + 1), start);
            for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
                storage.delete(context.segmentFile(bases.get(kept), suffix));
            }
            kept++;
        }
        return bases.subList(kept, bases.size());
    }

    private Recovered recover(List<Long> bases, OptionalLong start) throws IOException {
        var epochs = EpochFile.read(storage, context.directory());
        if (start.isPresent()) {
            // A crash during a deletion may have left the epochs of deleted batches, which no repair validates.
            epochs = epochs.map(known -> known.from(new Offset(start.getAsLong())));
        } else if (epochs.isPresent()) {
            // Nothing was ever deleted, so only the epochs show where the log began.
            checkFrontIsThere(bases, epochs.get().start().map(Offset::value).orElse(Long.MAX_VALUE));
        }
        if (epochs.isEmpty() && !storage.exists(context.file(LogFileNames.EPOCHS)) && isEmpty(bases)) {
            // The file is made when the first epoch begins.
            epochs = Optional.of(EpochHistory.EMPTY);
        }
        if (bases.isEmpty()) {
            var synced = SyncedOffsetFile.read(storage, context.directory());
            return createEmpty(synced.orElse(0L), epochs.orElse(EpochHistory.EMPTY));
        }
        var marker = CleanShutdownMarker.read(storage, context.directory());
        if (marker.isPresent() && epochs.isPresent()) {
            var clean = openClean(bases, marker.get(), epochs.get());
            if (clean.isPresent()) {
                return clean.get();
            }
        }
        return scan(bases, marker, epochs);
    }

    /// Returns all segments' base offsets in ascending order.
    private List<Long> listSegments(List<String> names) throws IOException {
        if (hints.prefix() == LogHints.Prefix.WRITTEN) {
            JournalMember.requireLeft(context.directory(), names);
        }
        var bases = new ArrayList<Long>();
        for (var name : names) {
            LogFileNames.baseOffset(name, LogFileNames.LOG).ifPresent(bases::add);
            LogFileNames.baseOffset(name, LogFileNames.TRANSACTION_INDEX).ifPresent(transactionIndexes::add);
            LogFileNames.baseOffset(name, LogFileNames.SCAN).ifPresent(scanMarkers::add);
        }
        snapshots = new ProducerSnapshots(context, names);
        return bases; // The names sort as their numbers do.
    }

    /// Renames or deletes the files that a crash has left over. Returns whether there were any.
    private boolean tidy(List<String> names, List<Long> bases) throws IOException {
        var hasChanged = false;
        for (var name : names) {
            var rejoined = LiveFileNames.ofPartedCopy(name, names);
            if (rejoined.isPresent()) {
                storage.rename(context.file(name), context.file(rejoined.get()));
            } else if (LiveFileNames.isShadowed(name, names)) {
                storage.delete(context.directory().resolve(name));
            } else if (LogFileNames.isOurs(name) ? isOrphanIndex(name, bases) : isLeftOver(name, names)) {
                storage.delete(context.file(name));
            } else {
                if (!LogFileNames.isOurs(name) && !LogFileNames.isLeftOver(name)) {
                    foreignFiles.add(name);
                }
                continue;
            }
            hasChanged = true;
        }
        return hasChanged;
    }

    private static boolean isLeftOver(String name, List<String> names) {
        return LogFileNames.isLeftOver(name) && !LogFileNames.isCopy(name, names);
    }

    private boolean isEmpty(List<Long> bases) throws IOException {
        return bases.size() <= 1
                && (bases.isEmpty() || storage.sizeBytes(context.segmentFile(bases.getFirst(), LogFileNames.LOG)) == 0);
    }

    private static boolean isOrphanIndex(String name, List<Long> bases) {
        for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
            var base = LogFileNames.baseOffset(name, suffix);
            if (base.isPresent() && Collections.binarySearch(bases, base.getAsLong()) < 0) {
                return true;
            }
        }
        return false;
    }

    private void checkIdentity() throws IOException {
        var lines = PartitionMetadataFile.read(storage, context.directory());
        if (lines.isEmpty()) {
            throw new LogOpenException(new LogOpenFailure.OtherTopic(
                    context.directory(), context.identity(), "it has a log but no " + LogFileNames.METADATA));
        }
        var mismatch = PartitionMetadataFile.mismatch(context.directory(), lines.get(), context.identity());
        if (mismatch.isPresent()) {
            throw new LogOpenException(mismatch.get());
        }
    }

    private Recovered createEmpty(long syncedOffset, EpochHistory epochs) throws IOException {
        if (syncedOffset > 0) {
            throw new LogOpenException(new LogOpenFailure.CorruptMiddle(
                    context.directory(), 0, Offset.ZERO, new Offset(syncedOffset), "all segments are gone"));
        }
        var view = LogView.of(new Segment[] {Segment.createFirst(context)}, 0, 0, epochs.cutTo(Offset.ZERO));
        // Syncs the directory: if only a later segment survived a crash, the log would seem to start there.
        try {
            // Created now, so that the first sync, perhaps shared with a thousand new logs, need not wait for it.
            SyncedOffsetFile.create(storage, context.directory());
            new RecoveryPoints(context).delete();
            storage.syncDirectory(context.directory());
            snapshots.removeAfter(-1);
        } catch (IOException e) {
            view.active().release();
            throw e;
        }
        return empty(view);
    }

    private Recovered empty(LogView view) {
        opened.add(view.active());
        return new Recovered(view, producers(new ProducerTable()), 0, false, cleanReport());
    }

    /// Opens the log without a scan. Returns empty if the log does not match the clean-shutdown marker. Opens only the
    /// files that an idle log needs.
    private Optional<Recovered> openClean(List<Long> bases, CleanShutdownMarker.End marked, EpochHistory epochs)
            throws IOException {
        var base = bases.getLast();
        var sizeBytes = storage.sizeBytes(context.segmentFile(base, LogFileNames.LOG));
        if (!marked.hadSegments(bases.size())) {
            return Optional.empty();
        }
        if (sizeBytes != marked.activeBytes() || sizeBytes > Integer.MAX_VALUE || marked.offset() < base) {
            return Optional.empty();
        }
        var segments = segmentsBefore(bases, bases.size() - 1);
        var parts = parts(segments, base);
        var active = Segment.activeAfterCleanEnd(context, base, (int) sizeBytes, marked.offset());
        opened.add(active);
        segments.add(active);
        parts.add(new LogProducers.Part(active, (int) sizeBytes, marked.offset()));
        var view = view(segments, marked.offset(), (int) sizeBytes, epochs);
        // Later snapshots describe records that the log no longer has.
        snapshots.removeAfter(marked.offset());
        var table = LogProducers.tableAt(snapshots, parts, bases.getFirst(), marked.offset());
        new TransactionIndexRepair(context, snapshots, checksums).mend(parts, transactionIndexes);
        checksums.storeIfThereIsRoom(view);
        return Optional.of(new Recovered(view, producers(table), marked.offset(), true, cleanReport()));
    }

    /// Returns a lower bound of the durable end. If the synced-offset file is damaged, all segments but the last count
    /// as durable.
    static long syncedEnd(LogContext context, List<Long> bases, Optional<CleanShutdownMarker.End> marker)
            throws IOException {
        var storage = context.storage();
        if (marker.isPresent()) {
            return marker.get().offset();
        }
        var synced = SyncedOffsetFile.read(storage, context.directory());
        if (synced.isPresent()) {
            return synced.get();
        }
        return storage.exists(context.file(LogFileNames.SYNCED_OFFSET)) ? bases.getLast() : bases.getFirst();
    }

    private Recovered scan(
            List<Long> bases, Optional<CleanShutdownMarker.End> marker, Optional<EpochHistory> knownEpochs)
            throws IOException {
        var syncedEnd = syncedEnd(context, bases, marker);
        // Without the epoch file, the epochs must be rebuilt from all batches.
        var first = knownEpochs.isEmpty()
                ? 0
                : segmentOf(bases, scanMarkers.stream().reduce(syncedEnd, Math::min));
        var segments = segmentsBefore(bases, first);
        SegmentChain.check(segments, bases.get(first));
        if (first > 0 && bases.get(first) == syncedEnd) {
            snapshots.distrust(syncedEnd, () -> replayLast(parts(segments, syncedEnd), bases.getFirst()));
        }
        var skippable = skippable(bases.get(first), syncedEnd, knownEpochs);
        var producers = producersAt(segments, bases.getFirst(), bases.get(first));
        UncleanStart.Result scanned;
        ProducerTable table;
        try {
            scanned = new UncleanStart(context, bases, first, syncedEnd, knownEpochs, producers)
                    .recover(hints, skippable);
            opened.addAll(scanned.segments());
            table = producers.finish();
        } finally {
            producers.close();
        }
        var epochs = knownEpochs.orElse(EpochHistory.EMPTY).cutTo(new Offset(scanned.endOffset()));
        for (var seen : scanned.epochs()) {
            if (epochs.latest().map(latest -> seen.epoch().isAfter(latest)).orElse(true)) {
                epochs = epochs.begin(seen.epoch(), seen.start());
            }
        }
        if (!Optional.of(epochs).equals(knownEpochs)) {
            EpochFile.write(storage, context.directory(), epochs);
        }
        for (var segment : scanned.segments()) {
            segment.transactions(); // Computes the index's checksums before the new file can be damaged.
        }
        if (!scanMarkers.isEmpty()) {
            // Sync before the scan marker is deleted: no later scan rebuilds indexes before the synced offset.
            for (var segment : scanned.segments()) {
                segment.sync();
            }
            storage.syncDirectory(context.directory());
        }
        segments.addAll(scanned.segments());
        var view = view(segments, scanned.endOffset(), scanned.activeBytes(), epochs);
        checksums.storeIfThereIsRoom(view);
        var recovered = producers(table);
        if (producers.hasForgotten()) {
            recovered.markForgotten();
        }
        return new Recovered(
                view,
                recovered,
                syncedEnd,
                storage.exists(context.file(LogFileNames.CLEAN_SHUTDOWN)),
                new RecoveryReport(
                        false,
                        scanned.skipped(),
                        scanned.scannedBytes(),
                        scanned.cutBytes(),
                        scanned.cutReason(),
                        List.copyOf(foreignFiles)));
    }

    /// Returns the producers after the last of the parts, without the snapshot at its end.
    private ProducerTable replayLast(List<LogProducers.Part> parts, long base) throws IOException {
        var last = parts.getLast();
        var from = last.segment().baseOffset();
        var table = LogProducers.tableAt(snapshots, parts, base, from);
        LogProducers.replay(last, from, last.endOffset(), table);
        return table;
    }

    /// Uses the recovery points only after a plain crash. Any sign of damage asks for the whole segment.
    private Optional<RecoveryPoints.Prefix> skippable(long base, long syncedEnd, Optional<EpochHistory> epochs)
            throws IOException {
        var points = new RecoveryPoints(context);
        if (epochs.isEmpty()
                || !scanMarkers.isEmpty()
                || hints.prefix() == LogHints.Prefix.WRITTEN
                || storage.exists(context.file(LogFileNames.CLEAN_SHUTDOWN))) {
            points.deleteBefore(Long.MAX_VALUE);
            return Optional.empty();
        }
        return points.recover(base, syncedEnd, epochs.get());
    }

    /// Returns the producer state at the start of the scan. Later snapshots are deleted, because the log may have lost
    /// batches that they cover.
    private ScannedProducers producersAt(List<Segment> before, long base, long scanStart) throws IOException {
        var newest = snapshots.newestAfter(scanStart);
        snapshots.removeAfter(scanStart);
        var parts = parts(before, scanStart);
        var table = LogProducers.tableAt(snapshots, parts, base, scanStart);
        new TransactionIndexRepair(context, snapshots, checksums).mend(parts, transactionIndexes);
        return new ScannedProducers(context, table, snapshots, checksums, newest);
    }

    private LogProducers producers(ProducerTable table) {
        var producers = new LogProducers(context, snapshots, checksums, table);
        charged = Optional.of(producers.charge());
        return producers;
    }

    /// @param end where the last of the segments ends
    private static List<LogProducers.Part> parts(List<Segment> segments, long end) {
        var parts = new ArrayList<LogProducers.Part>();
        for (var i = 0; i < segments.size(); i++) {
            var endOffset = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : end;
            parts.add(new LogProducers.Part(segments.get(i), segments.get(i).completedBytes(), endOffset));
        }
        return parts;
    }

    private static int segmentOf(List<Long> bases, long offset) {
        var index = bases.size() - 1;
        while (index > 0 && bases.get(index) > offset) {
            index--;
        }
        return index;
    }

    /// The segments before the given one, which are complete.
    private List<Segment> segmentsBefore(List<Long> bases, int end) throws IOException {
        var segments = new ArrayList<Segment>();
        for (var i = 0; i < end; i++) {
            var base = bases.get(i);
            var sizeBytes = storage.sizeBytes(context.segmentFile(base, LogFileNames.LOG));
            segments.add(Segment.completed(context, base, Math.toIntExact(sizeBytes), bases.get(i + 1)));
        }
        opened.addAll(segments);
        return segments;
    }

    private static LogView view(List<Segment> segments, long endOffset, int activeBytes, EpochHistory epochs) {
        return LogView.of(segments.toArray(new Segment[0]), endOffset, activeBytes, epochs);
    }

    private RecoveryReport cleanReport() {
        return new RecoveryReport(true, Optional.empty(), 0, 0, "", List.copyOf(foreignFiles));
    }
}
