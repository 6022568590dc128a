package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.MalformedBatchException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Downloads one archived segment and prepends it to a tiered log, within the log's local retention. [#install] runs on
/// the log's owner thread; the other steps may run on any one thread.
///
/// | Step, each durable before the next | A start after a crash |
/// |---|---|
/// | the segment is written under names that end in `.cleaned` | deletes them |
/// | its snapshot is written, and its files get their names | deletes the segment, which is before the log's start |
/// | the epochs are extended | cuts them at the log's start |
/// | the log's start moves back | finds the longer log |
public final class LogBackfill implements AutoCloseable {
    private static final int FILES = 8;

    private final PartitionLog log;
    private final LogContext context;
    private final LogProducers producers;
    private final LogView before;
    private final int truncations;
    private final LogConfig config;
    private final LocalRetention retention;
    private final int sizeBytesTarget;
    private final long floor;
    private final long nowMillis;

    /// The base offset of the first segment to keep. A partly deleted segment is replaced, as its front may be damaged.
    private final long end;

    private long start;
    private long sizeBytes;
    private long writtenMillis = Segment.UNDATED;
    private @Nullable DownloadedSegment segment;
    private List<AbortedTransaction> abortedAtEnd = List.of();
    private int searchedSegments;
    private boolean isResolved;

    private LogBackfill(PartitionLog log, LogContext context, LogProducers producers, long end, long nowMillis) {
        this.log = log;
        this.context = context;
        this.producers = producers;
        this.before = log.state().view();
        this.truncations = log.state().marks().truncations();
        this.config = context.config();
        this.retention = config.localRetention().orElseThrow();
        // The offsets of a segment must fit into 32 bits.
        this.floor = Math.max(log.tier().start().value(), end - EmptyBatch.OFFSETS_MAX);
        this.nowMillis = nowMillis;
        this.sizeBytesTarget = new OptionalRolls(context, producers).segmentBytes(before);
        this.end = end;
        this.start = before.logStartOffset();
    }

    /// See [PartitionLog#backfill].
    static Optional<LogBackfill> begin(
            PartitionLog log, LogContext context, LogProducers producers, Offset highWatermark, long nowMillis)
            throws IOException {
        var view = log.state().view();
        var isWhole = view.logStartOffset() == view.segment(0).baseOffset();
        if (!isWhole && view.segmentCount() == 1) {
            log.roll();
        }
        var end = isWhole ? view.logStartOffset() : view.endOffset(0);
        var decidedEnd =
                Math.min(highWatermark.value(), view.firstOpenTransaction().orElse(Long.MAX_VALUE));
        var isReady = log.tier().missingOffsets(nowMillis) > 0
                && log.tier().continuesArchive()
                && end
                        <= Math.min(
                                decidedEnd,
                                log.tier().head().orElseThrow().end().value());
        return isReady && log.compaction().rewriting().compareAndSet(false, true)
                ? Optional.of(new LogBackfill(log, context, producers, end, nowMillis))
                : Optional.empty();
    }

    /// Chooses the offsets from the footers, and returns their approximate size. Empty if the log keeps none of
    /// them. Fails as [BackfillSource] does, and then continues at the next call.
    public OptionalLong plan(BackfillSource archive) throws IOException {
        var roomBytes = retention.bytes().orElse(Long.MAX_VALUE) - before.sizeBytes();
        while (start > floor && sizeBytes < sizeBytesTarget) {
            var block = archive.extentAt(new Offset(start - 1));
            var from = Math.max(floor, block.start().value());
            var bytes = block.sizeBytes()
                    * (start - from)
                    / (block.end().value() - block.start().value());
            if (sizeBytes + bytes > roomBytes
                    || !(log.tier().keepsOldest(nowMillis) || retention.keeps(timeOf(block), nowMillis))) {
                break;
            }
            start = from;
            sizeBytes += bytes;
            writtenMillis = Math.max(writtenMillis, block.writtenMillis());
        }
        if (start == before.logStartOffset()) {
            log.tier().settle(start, config, nowMillis);
            return OptionalLong.empty();
        }
        abortedAtEnd = log.abortedTransactions(new Offset(end), new Offset(end + 1));
        download(new LostMarkers());
        return OptionalLong.of(sizeBytes + before.sizeBytes() - before.bytesFrom(end, log.gaps()));
    }

    /// Returns the time from which the [RetentionPolicy] would count the age of a downloaded block.
    private long timeOf(BackfillSource.Extent block) {
        var latest = block.latestTimestampMillis();
        return latest >= 0 && config.dropsCopiesByTimestamp() ? latest : Math.max(latest, block.writtenMillis());
    }

    private void download(LostMarkers known) {
        segment = new DownloadedSegment(context, OffsetRange.of(start, end), known);
        searchedSegments = before.segmentIndexOf(end);
    }

    /// Does a bounded part of the work, and returns whether the segment is ready. Fails as [#plan] does.
    public boolean step(BackfillSource archive) throws IOException {
        log.state().checkWritable();
        var current = Objects.requireNonNull(segment);
        try {
            if (!current.isComplete()) {
                current.advance(archive);
                return false;
            }
            if (!isResolved) {
                resolve(current);
                return false;
            }
        } catch (MalformedBatchException e) {
            throw new IOException("a batch is malformed: " + e.getMessage(), e);
        }
        current.written().inherit(OptionalLong.of(writtenMillis));
        if (end > before.logStartOffset()) {
            current.written().inherit(before.segment(0).writtenMillis());
        }
        current.written().finish(end);
        return true;
    }

    /// Has the segment written a second time if transaction markers are lost, which is rare and known only afterwards.
    private void resolve(DownloadedSegment current) throws IOException, MalformedBatchException {
        var markers = current.lostMarkers();
        markers.endAborted(abortedAtEnd);
        if (markers.hasOpen() && searchedSegments < before.segmentCount()) {
            markers.search(before, searchedSegments++);
            return;
        }
        isResolved = true;
        if (markers.finish()) {
            current.close();
            download(markers);
        }
    }

    /// Makes the segment the log's first. It does nothing if the log was cut or records were deleted meanwhile.
    public void install() throws IOException {
        var state = log.state();
        state.checkWritable();
        var first = Math.max(start, log.tier().start().value());
        if (state.marks().truncations() != truncations
                || state.view().logStartOffset() != before.logStartOffset()
                || first >= before.logStartOffset()) {
            return;
        }
        var current = Objects.requireNonNull(segment);
        var epochs = current.epochsWith(state.view().epochs()).from(new Offset(first));
        log.deleteRecordsBefore(new Offset(end));
        context.needOpenFiles(FILES);
        // The listing precedes the writes, because a failed read must not poison the log (L6).
        var names = context.storage().list(context.directory());
        try {
            log.syncer().beforeWrite();
            // The journal may still have entries for a deleted segment of the same name (L8).
            log.syncer().beforeRewrite();
            log.compaction().markDirtyFrom(current.base());
            nameFiles(current, names);
            EpochFile.write(context.storage(), context.directory(), epochs);
            OffsetFile.LOG_START.write(context.storage(), context.directory(), first);
            publish(current, first, epochs);
        } catch (IOException e) {
            throw state.failed(e);
        }
    }

    private void nameFiles(DownloadedSegment current, List<String> names) throws IOException {
        var storage = context.storage();
        var base = current.base();
        var spanning = Stream.concat(current.written().aborted().stream(), abortedAtEnd.stream())
                .filter(aborted -> aborted.firstOffset() < base)
                .toList();
        // Without this file the log would begin at the new segment too early.
        OffsetFile.LOG_START.write(storage, context.directory(), end);
        // An attempt that ran out of open files may have left a segment, which would overlap this one.
        for (var name : names) {
            if (LogFileNames.SEGMENT_SUFFIXES.stream()
                    .anyMatch(suffix -> LogFileNames.baseOffset(name, suffix).orElse(end) < end)) {
                storage.delete(context.file(name));
            }
        }
        producers.snapshotFront(log.state().view(), base, spanning);
        for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
            var file = context.cleaned().segmentFile(base, suffix);
            var mayLack = suffix.equals(LogFileNames.SEAL)
                    || (suffix.equals(LogFileNames.TRANSACTION_INDEX)
                            && current.written().aborted().isEmpty());
            if (!mayLack || storage.exists(file)) {
                storage.rename(file, context.segmentFile(base, suffix));
            }
        }
        storage.syncDirectory(context.directory());
    }

    private void publish(DownloadedSegment current, long first, EpochHistory epochs) throws IOException {
        var state = log.state();
        var written = current.written();
        var added = Segment.completed(context, current.base(), written.sizeBytes(), end);
        added.expectAborted(written.aborted());
        state.marks().replace(OffsetRange.of(current.base(), end), List.of(), truncations);
        state.publish(state.view().withEpochs(epochs).prepended(added, first));
        producers.checksums().forget(0, end);
        producers.checksums().add(current.base(), written.aborted());
        producers.checksums().storeIfThereIsRoom(state.view());
    }

    /// Leaves a closed log's temporary files to the next recovery, because the directory may be in use again.
    @Override
    public void close() {
        if (segment != null) {
            segment.close();
            if (!log.state().isClosed()) {
                CleanedSegment.discard(context, segment.base());
            }
        }
        log.compaction().rewriting().set(false);
    }
}
