package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;

/// Rebuilds the producers of a [DeletedLog] without changing its files.
final class DeletedProducers {
    private DeletedProducers() {}

    /// Replays the headers from the newest segment that has a snapshot, or else from the first segment.
    ///
    /// @param all the log's segments, the oldest first
    static ProducerTable tableAt(Storage storage, List<TrashedSegment> all, long end) throws IOException {
        var segments = all.stream().filter(one -> one.baseOffset() <= end).toList();
        var first = segments.size();
        var snapshot = Optional.<List<ProducerTable.Entry>>empty();
        while (snapshot.isEmpty() && first > 0) {
            snapshot = snapshotBefore(storage, segments.get(--first));
        }
        var table = ProducerTable.of(snapshot.orElse(List.of()));
        for (var segment : segments.subList(first, segments.size())) {
            replay(storage, segment, Math.min(end, segment.endOffset()), table);
        }
        return table;
    }

    private static Optional<List<ProducerTable.Entry>> snapshotBefore(Storage storage, TrashedSegment segment)
            throws IOException {
        var base = segment.baseOffset();
        var file = LogFileNames.segmentFile(SmallFiles.directoryOf(segment.file()), base, LogFileNames.SNAPSHOT);
        try (var in = storage.openForRead(file)) {
            var bytes = ByteBuffer.allocate((int) Math.min(in.sizeBytes(), ProducerSnapshots.BYTES_MAX));
            in.read(0, bytes);
            return ProducerSnapshot.decode(bytes.flip()).filter(entries -> ProducerSnapshot.canBeOf(base, entries));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /// It reads no header after `end`, because a crash may have torn the file there.
    private static void replay(Storage storage, TrashedSegment segment, long end, ProducerTable table)
            throws IOException {
        try (var open = segment.open(storage);
                var cursor = segment.walkFrom(open, segment.baseOffset(), TrashedSegment.OPEN_END)) {
            var at = segment.baseOffset();
            while (at < end && cursor.next() && cursor.header().baseOffset() < end) {
                at = cursor.header().nextOffset();
                LogProducers.replay(cursor, table);
            }
        }
    }
}
