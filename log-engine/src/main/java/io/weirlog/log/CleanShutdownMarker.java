package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// `clean-shutdown`: says that the log was closed properly and where it ended, so that opening it needs no scan.
/// It is deleted before the first write (L4).
///
/// ```
/// 0            version
/// <offset>     log end offset
/// <bytes>      size of the last segment
/// ```
///
/// `segment-count` reveals a lost segment. A log with one segment does not need it.
///
/// ```
/// 0            version
/// <segments>   how many there are
/// ```
///
/// That file need not be durable: without it the check is skipped.
final class CleanShutdownMarker {
    private static final String VERSION = "0";
    private static final int UNKNOWN = 0;

    private CleanShutdownMarker() {}

    /// A log's extent at its clean shutdown.
    record End(long offset, long activeBytes, int segments) {
        /// Whether the log had `count` segments at shutdown; true if the number is unknown.
        boolean hadSegments(int count) {
            return segments == UNKNOWN || segments == count;
        }
    }

    static void write(LogContext context, End end) throws IOException {
        writeSegments(context, end);
        SmallFiles.replace(context.storage(), context.file(LogFileNames.CLEAN_SHUTDOWN), text(end));
    }

    /// Writes the marker under its temporary name. The caller syncs it before [#install] (L7).
    static void stage(LogContext context, End end) throws IOException {
        writeSegments(context, end);
        SmallFiles.stage(context.storage(), context.file(LogFileNames.CLEAN_SHUTDOWN), text(end), false);
    }

    static void install(LogContext context, End end) throws IOException {
        SmallFiles.install(context.storage(), context.file(LogFileNames.CLEAN_SHUTDOWN), text(end));
    }

    private static String text(End end) {
        return VERSION + "\n" + end.offset() + "\n" + end.activeBytes() + "\n";
    }

    private static void writeSegments(LogContext context, End end) throws IOException {
        var segments = context.file(LogFileNames.CLOSED_SEGMENTS);
        if (end.segments() > 1) {
            SmallFiles.writeUnsynced(context.storage(), segments, VERSION + "\n" + end.segments() + "\n");
        } else {
            context.storage().delete(segments);
        }
    }

    /// Empty if there is no marker or none that can be trusted; the log is then scanned.
    ///
    /// @throws LogOpenException if a newer program wrote it: what it says may matter
    static Optional<End> read(Storage storage, Path directory) throws IOException {
        var file = directory.resolve(LogFileNames.CLEAN_SHUTDOWN);
        List<String> lines = SmallFiles.readLines(storage, file).orElse(List.of());
        if (!lines.isEmpty() && lines.getFirst().matches("[1-9]\\d{0,8}")) {
            throw new LogOpenException(new LogOpenFailure.UnknownVersion(file, lines.getFirst()));
        }
        if (lines.size() != 3
                || !lines.get(0).equals(VERSION)
                || !lines.get(1).matches("\\d{1,18}")
                || !lines.get(2).matches("\\d{1,18}")) {
            return Optional.empty();
        }
        return Optional.of(
                new End(Long.parseLong(lines.get(1)), Long.parseLong(lines.get(2)), segments(storage, directory)));
    }

    private static int segments(Storage storage, Path directory) throws IOException {
        List<String> lines =
                SmallFiles.readLines(storage, segmentsFile(storage, directory)).orElse(List.of());
        return lines.size() >= 2 && lines.get(0).equals(VERSION) && lines.get(1).matches("\\d{1,9}")
                ? Integer.parseInt(lines.get(1))
                : UNKNOWN;
    }

    private static Path segmentsFile(Storage storage, Path directory) {
        return LiveFileNames.find(storage, directory.resolve(LogFileNames.CLOSED_SEGMENTS));
    }

    static void delete(Storage storage, Path directory) throws IOException {
        storage.delete(directory.resolve(LogFileNames.CLEAN_SHUTDOWN));
        storage.delete(SmallFiles.temporary(directory.resolve(LogFileNames.CLEAN_SHUTDOWN)));
        storage.delete(segmentsFile(storage, directory));
        storage.syncDirectory(directory);
    }
}
