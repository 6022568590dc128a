package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Copies the end of a log into a directory that the `weirlog log` tools read as a log. The bytes are not validated,
/// so a damaged batch does not cost the sound ones behind it.
final class LogTail {
    private static final int COPY_BYTES = 1 << 20;
    private static final int SECTOR_BYTES = 4096;

    private interface Reader {
        void read(SegmentFile file, long position, ByteBuffer target) throws IOException;
    }

    private LogTail() {}

    /// See [PartitionLog#copyTail].
    static void copy(LogContext context, LogView view, long from, Path target) throws IOException {
        var storage = context.storage();
        var cut = LogTruncator.cutAt(view, from);
        var start = Math.max(cut.endOffset(), view.logStartOffset());
        storage.createDirectories(target);
        for (var i = cut.segmentIndex(); i < view.segmentCount(); i++) {
            var isFirst = i == cut.segmentIndex();
            var base = isFirst ? cut.endOffset() : view.segment(i).baseOffset();
            var file = LogFileNames.segmentFile(target, base, LogFileNames.LOG);
            copyBytes(context, view.segment(i).file(), isFirst ? cut.position() : 0, view.endPosition(i), file);
            createIndexes(storage, target, base);
        }
        finish(context, start, target);
    }

    /// See [DamagedLog#copyTail].
    static void copySegments(LogContext context, List<Long> bases, long start, Path target) throws IOException {
        var storage = context.storage();
        storage.createDirectories(target);
        for (var base : bases) {
            var source = context.segmentFile(base, LogFileNames.LOG);
            var sizeBytes = (int) Math.min(storage.sizeBytes(source), Integer.MAX_VALUE);
            var file = LogFileNames.segmentFile(target, base, LogFileNames.LOG);
            copyBytes(context, source, 0, sizeBytes, file, LogTail::salvage);
            createIndexes(storage, target, base);
        }
        finish(context, start, target);
    }

    /// Reads again sector by sector after an error, and gives zeros for the sectors that stay unreadable.
    private static void salvage(SegmentFile file, long position, ByteBuffer target) throws IOException {
        try {
            file.read(position, target);
        } catch (UnreadableLogException _) {
            for (int at = 0; at < target.limit(); at += SECTOR_BYTES) {
                int bytes = Math.min(SECTOR_BYTES, target.limit() - at);
                try {
                    file.read(position + at, target.slice(at, bytes));
                } catch (UnreadableLogException _) {
                    target.put(at, new byte[bytes]);
                }
            }
            target.position(target.limit());
        }
    }

    /// Indexes are sparse, so empty ones are valid.
    private static void createIndexes(Storage storage, Path target, long base) throws IOException {
        for (var suffix : List.of(LogFileNames.OFFSET_INDEX, LogFileNames.TIME_INDEX)) {
            storage.openForWrite(LogFileNames.segmentFile(target, base, suffix)).close();
        }
    }

    private static void finish(LogContext context, long start, Path target) throws IOException {
        var storage = context.storage();
        if (context.offsetsMayHaveGaps()) {
            OffsetFile.FIRST_DIRTY.write(storage, target, start);
        }
        OffsetFile.LOG_START.write(storage, target, start);
        SmallFiles.replace(
                storage,
                target.resolve(LogFileNames.METADATA),
                PartitionMetadataFile.content(context.identity().id().topicId()));
        storage.syncDirectory(target);
    }

    /// Replaces the content of `target` by a part of a segment's file, and syncs it.
    static void copyBytes(LogContext context, Path source, int from, int to, Path target) throws IOException {
        copyBytes(context, source, from, to, target, SegmentFile::read);
    }

    private static void copyBytes(LogContext context, Path source, int from, int to, Path target, Reader reader)
            throws IOException {
        var chunk = ByteBuffer.allocate(Math.min(to - from, COPY_BYTES));
        try (var in = SegmentFile.open(context, source);
                var out = context.storage().openForWrite(target)) {
            out.truncate(0);
            for (var at = from; at < to; at += chunk.limit()) {
                chunk.clear().limit(Math.min(chunk.capacity(), to - at));
                reader.read(in, at, chunk);
                out.write(at - from, chunk.flip());
            }
            out.syncData();
        }
    }
}
