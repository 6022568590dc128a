package io.weirlog.log;

import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The index files of one segment: opens them as far as they can be believed, and makes them anew from the batches.
final class IndexFiles {
    private static final Logger LOG = LoggerFactory.getLogger(IndexFiles.class);

    private final LogContext context;
    private final Segment segment;

    IndexFiles(LogContext context, Segment segment) {
        this.context = context;
        this.segment = segment;
    }

    /// Those of a segment that takes no more batches.
    ///
    /// @param endOffset one past its last offset
    SegmentIndexes open(int sizeBytes, long endOffset) throws IOException {
        var found = exist() ? openIntact(sizeBytes, endOffset) : Optional.<SegmentIndexes>empty();
        if (found.isPresent()) {
            return found.get();
        }
        LOG.warn("{}: indexes are missing or damaged, rebuilding them", segment.file());
        var rebuilt = buildFinished(sizeBytes, false);
        // Reads go on while the disk is full (X2).
        return rebuilt.isPresent() ? rebuilt.get() : buildInMemory(sizeBytes);
    }

    /// New ones of a segment that takes no more batches, in synced files. Empty if the disk is full.
    Optional<SegmentIndexes> buildSynced(int sizeBytes) throws IOException {
        return buildFinished(sizeBytes, true);
    }

    private Optional<SegmentIndexes> buildFinished(int sizeBytes, boolean synced) throws IOException {
        try {
            return Optional.of(finish(fill(createWithRoom(), sizeBytes), synced));
        } catch (DamagedLogException e) {
            delete(); // As below.
            throw e;
        } catch (IOException e) {
            if (!DiskFull.isCauseOf(e)) {
                throw e;
            }
            // Half-written files might pass for whole ones later.
            delete();
            return Optional.empty();
        }
    }

    /// On a full disk this fails at once, not after the whole segment was read.
    private SegmentIndexes createWithRoom() throws IOException {
        var empty = SegmentIndexes.create(context, segment.baseOffset());
        try {
            // Room for the time index alone would leave the segment an empty offset index for good.
            empty.offsets().makeRoom();
            empty.times().makeRoom();
            return empty;
        } catch (IOException | RuntimeException | InternalError e) {
            empty.close();
            throw e;
        }
    }

    private SegmentIndexes finish(SegmentIndexes built, boolean synced) throws IOException {
        try {
            built.finish();
            if (synced) {
                SegmentIndexes.sync(context, segment.baseOffset());
            }
            return built;
        } catch (IOException | RuntimeException | InternalError e) {
            built.close();
            throw e;
        }
    }

    private Optional<SegmentIndexes> openIntact(int sizeBytes, long endOffset) throws IOException {
        try {
            var found = SegmentIndexes.openForRead(context, segment.baseOffset());
            if (isIntact(found, sizeBytes, endOffset)) {
                return Optional.of(found);
            }
            found.close();
        } catch (SystemLimitException | DamagedLogException e) {
            throw e;
        } catch (IOException | InternalError e) {
            LOG.warn("{}: an index cannot be read", segment.file(), e);
        }
        return Optional.empty();
    }

    private boolean isIntact(SegmentIndexes found, int sizeBytes, long endOffset) throws IOException {
        try {
            return found.areSane(sizeBytes, endOffset) && isTimeIndexed(found, sizeBytes);
        } catch (IOException | InternalError e) {
            found.close();
            throw e;
        }
    }

    /// A completed segment's time index ends with its largest timestamp, so it is empty only if there is none.
    private boolean isTimeIndexed(SegmentIndexes found, int sizeBytes) throws IOException {
        if (found.times().entries() > 0 || sizeBytes == 0) {
            return true;
        }
        try (var headers = new HeaderCursor(segment, sizeBytes)) {
            while (headers.next()) {
                // Those that compaction has emptied are not indexed by time.
                if (headers.header().recordCount() > 0) {
                    return headers.header().maxTimestamp() < 0;
                }
            }
            return true;
        }
    }

    /// Those of a segment that goes on after the log was closed properly.
    ///
    /// @param endOffset one past its last offset so far
    SegmentIndexes openToContinue(int sizeBytes, long endOffset) throws IOException {
        if (exist()) {
            var found = SegmentIndexes.openForWrite(context, segment.baseOffset());
            var kept = false;
            try {
                kept = found.areSane(sizeBytes, endOffset)
                        && SegmentLookup.canBeContinued(segment, found, sizeBytes, endOffset);
            } catch (InternalError e) {
                LOG.warn("{}: a page of an index cannot be read", segment.file(), e);
            } finally {
                if (!kept) {
                    found.close();
                }
            }
            if (kept) {
                return found;
            }
        }
        LOG.warn("{}: indexes are missing or damaged, rebuilding them", segment.file());
        try {
            return build(sizeBytes);
        } catch (DamagedLogException e) {
            // The next attempt would continue the half-written files, which lack the times behind the damage.
            delete();
            throw e;
        }
    }

    /// New ones over the batches in the first `sizeBytes`, with room for more.
    SegmentIndexes build(int sizeBytes) throws IOException {
        return fill(SegmentIndexes.create(context, segment.baseOffset()), sizeBytes);
    }

    /// The same for lookups only, and in no file.
    SegmentIndexes buildInMemory(int sizeBytes) throws IOException {
        var built = fill(SegmentIndexes.inMemory(context, segment.baseOffset(), sizeBytes), sizeBytes);
        built.addLatestTime();
        return built;
    }

    private SegmentIndexes fill(SegmentIndexes empty, int sizeBytes) throws IOException {
        try (var headers = new HeaderCursor(segment, sizeBytes)) {
            while (headers.next()) {
                empty.add(headers.header(), headers.position());
            }
            return empty;
        } catch (IOException | RuntimeException | InternalError e) {
            empty.close();
            throw e;
        }
    }

    boolean exist() {
        var storage = context.storage();
        return storage.exists(context.segmentFile(segment.baseOffset(), LogFileNames.OFFSET_INDEX))
                && storage.exists(context.segmentFile(segment.baseOffset(), LogFileNames.TIME_INDEX));
    }

    void delete() throws IOException {
        context.storage().delete(context.segmentFile(segment.baseOffset(), LogFileNames.OFFSET_INDEX));
        context.storage().delete(context.segmentFile(segment.baseOffset(), LogFileNames.TIME_INDEX));
    }
}
