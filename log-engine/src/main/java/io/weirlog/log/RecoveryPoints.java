package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `recovery-points`: the recovery points of one segment, from its first byte on and without a gap.
///
/// A point says what was written, not what is durable, and needs no sync. Recovery uses only the points up to the
/// synced offset. A lost or damaged point costs a longer scan. A point is removed before its bytes change (L11):
///
/// | Event | Points that remain |
/// |---|---|
/// | recovery | those up to the synced offset, because later batches may be cut and replaced |
/// | the replay of a journal | those within the former synced offset and size, so that the scan finds a hole |
/// | a truncation; compaction or a repair of the segment | none |
///
/// An instance must not be kept, because the file may be renamed ([LiveFileNames]).
final class RecoveryPoints {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryPoints.class);
    private static final int BYTES_MAX = 64 << 20;

    private final Storage storage;
    private final Path file;

    /// The part of a segment that recovery need not read, and the producers at its end.
    record Prefix(List<RecoveryPoint> points, List<ProducerTable.Entry> producers) {
        RecoveryPoint.Range last() {
            return points.getLast().range();
        }
    }

    RecoveryPoints(Storage storage, Path directory) {
        this.storage = storage;
        this.file = LiveFileNames.find(storage, directory.resolve(LogFileNames.RECOVERY_POINTS));
    }

    RecoveryPoints(LogContext context) {
        this.storage = context.storage();
        this.file = context.file(LogFileNames.RECOVERY_POINTS);
    }

    long sizeBytes() throws IOException {
        return storage.exists(file) ? storage.sizeBytes(file) : 0;
    }

    /// Writes a point at the end of the file, and returns the new end.
    long append(long end, RecoveryPoint point) throws IOException {
        var bytes = point.encode();
        try (var out = storage.openForWrite(file)) {
            out.write(end, bytes);
        }
        return end + bytes.limit();
    }

    /// The caller syncs the directory before it replaces any bytes of the segment.
    void delete() throws IOException {
        // A journal is replayed before recovery deletes a shadowed file, which must not take this one's place.
        for (var each : List.of(LiveFileNames.plain(file), file)) {
            if (storage.exists(each)) {
                storage.delete(each);
            }
        }
    }

    /// Durably deletes the points if their segment begins before the offset.
    void deleteBefore(long offset) throws IOException {
        if (storage.exists(file)
                && RecoveryPoint.decode(read())
                        .filter(first -> first.range().baseOffset() >= offset)
                        .isEmpty()) {
            deleteDurably();
        }
    }

    /// Durably removes the points after the offset.
    void keepUpTo(long offset) throws IOException {
        keep(range -> range.endOffset() <= offset);
    }

    /// Durably removes the points of this segment that end after its size.
    void keepWithin(long baseOffset, long sizeBytes) throws IOException {
        keep(range -> range.baseOffset() != baseOffset || range.endPosition() <= sizeBytes);
    }

    /// Returns the part of a segment that recovery may skip, and durably removes all other points.
    Optional<Prefix> recover(long baseOffset, long syncedEnd, EpochHistory epochs) throws IOException {
        var points = keep(range -> range.baseOffset() == baseOffset && isDurable(range, syncedEnd));
        if (points.isEmpty()) {
            return Optional.empty();
        }
        var last = points.getLast();
        var producers = last.producers().decode();
        if (producers.isEmpty() || !matchesSegment(last.range(), epochs)) {
            LOG.warn("{} does not fit its segment, which is scanned as a whole", file);
            deleteDurably();
            return Optional.empty();
        }
        return Optional.of(new Prefix(points, producers.get()));
    }

    private static boolean isDurable(RecoveryPoint.Range range, long syncedEnd) {
        return range.endOffset() <= syncedEnd;
    }

    private boolean matchesSegment(RecoveryPoint.Range range, EpochHistory epochs) {
        var segment = LogFileNames.segmentFile(SmallFiles.directoryOf(file), range.baseOffset(), LogFileNames.LOG);
        try (var in = storage.openForRead(segment)) {
            return range.isOf(in, epochs);
        } catch (IOException e) {
            return false; // The scan reports a lasting error as damage.
        }
    }

    private List<RecoveryPoint> keep(Predicate<RecoveryPoint.Range> wanted) throws IOException {
        if (!storage.exists(file)) {
            return List.of();
        }
        var in = read();
        var points = new ArrayList<RecoveryPoint>();
        var keptBytes = 0;
        for (var next = RecoveryPoint.decode(in); next.isPresent(); next = RecoveryPoint.decode(in)) {
            var range = next.get().range();
            var start = points.isEmpty() ? 0 : points.getLast().range().endPosition();
            if (range.startPosition() != start || !wanted.test(range)) {
                break;
            }
            points.add(next.get());
            keptBytes = in.position();
        }
        if (points.isEmpty()) {
            deleteDurably();
        } else {
            // Syncs even if nothing is cut, because a killed process may have cut the file without a sync.
            try (var out = storage.openForWrite(file)) {
                out.truncate(keptBytes);
                storage.syncSmall(file, out);
            }
        }
        return points;
    }

    private void deleteDurably() throws IOException {
        delete();
        storage.syncDirectory(SmallFiles.directoryOf(file));
    }

    /// An unreadable file counts as empty.
    private ByteBuffer read() throws SystemLimitException {
        try (var in = storage.openForRead(file)) {
            var bytes = ByteBuffer.allocate((int) Math.min(in.sizeBytes(), BYTES_MAX));
            in.read(0, bytes);
            return bytes.flip();
        } catch (SystemLimitException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", file, e.toString());
            return ByteBuffer.allocate(0);
        }
    }
}
