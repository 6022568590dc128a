package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// `clean-shutdown`: says that the log was closed properly and where it ended, so that opening it needs no scan.
/// It is deleted before the first write (L4).
///
/// ```
/// 0            version
/// <offset>     log end offset
/// <bytes>      size of the last segment
/// ```
///
/// `clean-shutdown.deleted` reveals a lost segment, and a lost or shortened transaction index. A log with one segment
/// and no aborted transaction does not need it.
///
/// ```
/// 0                  version
/// <segments>         how many there are
/// <base> <entries>   for each segment with a transaction index: its base offset, and the entries of the index
/// ```
///
/// That is a file of its own because version 0.1.0 believes only a marker of three lines: with any other it would
/// read the last segment of each log when somebody goes back to it. It takes the second file for a left-over, and
/// deletes it as it opens the log. That file need not be durable: without it nothing is missed.
final class CleanShutdownMarker {
    private static final String VERSION = "0";
    private static final int UNKNOWN = 0;
    private static final Pattern INDEX_LINE = Pattern.compile("(\\d{1,18}) (\\d{1,9})");

    private CleanShutdownMarker() {}

    /// Where a log ended.
    ///
    /// @param abortedCounts the entries of each transaction index, by the base offset of its segment
    record End(long offset, long activeBytes, int segments, SortedMap<Long, Integer> abortedCounts) {
        /// Whether the log ended with so many segments, as far as that is known.
        boolean hadSegments(int count) {
            return segments == UNKNOWN || segments == count;
        }
    }

    static void write(Storage storage, Path directory, End end) throws IOException {
        var segments = directory.resolve(LogFileNames.CLOSED_SEGMENTS);
        if (end.segments() > 1 || !end.abortedCounts().isEmpty()) {
            var text = new StringBuilder(VERSION + "\n" + end.segments() + "\n");
            end.abortedCounts().forEach((base, entries) -> text.append(base + " " + entries + "\n"));
            SmallFiles.writeUnsynced(storage, segments, text.toString());
        } else {
            storage.delete(segments);
        }
        var file = directory.resolve(LogFileNames.CLEAN_SHUTDOWN);
        SmallFiles.replace(storage, file, VERSION + "\n" + end.offset() + "\n" + end.activeBytes() + "\n");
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
        return Optional.of(withSegments(
                Long.parseLong(lines.get(1)),
                Long.parseLong(lines.get(2)),
                SmallFiles.readLines(storage, directory.resolve(LogFileNames.CLOSED_SEGMENTS))
                        .orElse(List.of())));
    }

    /// @param lines of `clean-shutdown.deleted`; damaged ones are ignored
    private static End withSegments(long offset, long activeBytes, List<String> lines) {
        var abortedCounts = new TreeMap<Long, Integer>();
        if (lines.size() < 2 || !lines.get(0).equals(VERSION) || !lines.get(1).matches("\\d{1,9}")) {
            return new End(offset, activeBytes, UNKNOWN, abortedCounts);
        }
        for (var line : lines.subList(2, lines.size())) {
            var index = INDEX_LINE.matcher(line);
            if (index.matches()) {
                abortedCounts.put(Long.parseLong(index.group(1)), Integer.parseInt(index.group(2)));
            }
        }
        return new End(offset, activeBytes, Integer.parseInt(lines.get(1)), abortedCounts);
    }

    static void delete(Storage storage, Path directory) throws IOException {
        storage.delete(directory.resolve(LogFileNames.CLEAN_SHUTDOWN));
        storage.delete(directory.resolve(LogFileNames.CLOSED_SEGMENTS));
        storage.syncDirectory(directory);
    }
}
