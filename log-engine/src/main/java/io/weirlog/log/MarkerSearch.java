package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Searches the archive for the markers of the transactions in a repair's range. A [LogBackfill] rewrites the batches
/// whose markers are lost, and a repair with their archived form would undo that (P3).
public final class MarkerSearch {
    /// The search covers the batches that one read of this size returns.
    public static final int READ_BYTES = 1 << 20;

    /// Markers are lost only at a gap or at an epoch's end. The search gives up this many bytes after either.
    private static final int BYTES_AFTER_BREAK_MAX = 64 << 20;

    private final RepairRequest request;
    private final LostMarkers markers = new LostMarkers();
    private Offset position;
    private boolean hasPassedBreak;
    private long bytesAfterBreak;

    public MarkerSearch(RepairRequest request) {
        this.request = request;
        this.position = request.range().from();
    }

    public RepairRequest request() {
        return request;
    }

    /// Fails as [BackfillSource] does, and then continues at the next call.
    ///
    /// @param end the end offset of the archive
    /// @param epochGoesOn whether the requested epoch continues after `end`, so that the log has the other markers
    public boolean mayLackMarker(BackfillSource archive, Offset end, boolean epochGoesOn) throws IOException {
        if (position.equals(request.range().from())) {
            take(archive.read(position, READ_BYTES, request.range().to()), true);
        }
        while (markers.hasOpen() && position.isBefore(end) && bytesAfterBreak < BYTES_AFTER_BREAK_MAX) {
            take(archive.read(position, READ_BYTES, end), false);
        }
        return (hasPassedBreak || !epochGoesOn) && markers.finish();
    }

    private void take(BackfillSource.Read read, boolean isWanted) throws IOException {
        try (var slice = read.slice()) {
            var bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            hasPassedBreak |= slice.isEmpty();
            for (bytes.flip(); bytes.hasRemaining(); ) {
                var batch = RecordBatch.parse(bytes);
                hasPassedBreak |= batch.leaderEpoch() != request.epoch().value();
                if (batch.isControl()) {
                    markers.take(batch, Optional.empty());
                } else if (isWanted && !hasPassedBreak) {
                    markers.take(batch, LostMarkers.abortOf(batch, read.aborted()));
                }
                bytes.position(bytes.position() + batch.sizeBytes());
            }
            bytesAfterBreak += hasPassedBreak ? slice.length() : 0;
            position = slice.nextOffset();
        } catch (MalformedBatchException e) {
            throw new IOException("an archived batch is malformed: " + e.getMessage(), e);
        }
    }
}
