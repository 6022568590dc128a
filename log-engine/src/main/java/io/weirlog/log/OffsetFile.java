package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/// The text files of a log that hold one offset.
///
/// ```
/// 0            version
/// <offset>
/// ```
enum OffsetFile {
    /// The first offset that can be read. It is written before anything below it is deleted, so that a crash brings
    /// none of that back (T1). Without it the log begins with its first segment, unless its epochs begin
    /// earlier: then a segment is lost.
    LOG_START(LogFileNames.LOG_START),
    /// The first offset that compaction has not cleaned. Without it the whole log counts as dirty.
    FIRST_DIRTY(LogFileNames.CLEANER_OFFSET),
    /// See [DroppedDeletes].
    DROPPED_DELETES(LogFileNames.DROPPED_DELETES);

    private static final String VERSION = "0";

    private final String fileName;

    OffsetFile(String fileName) {
        this.fileName = fileName;
    }

    void write(Storage storage, Path directory, long offset) throws IOException {
        SmallFiles.replace(storage, LiveFileNames.find(storage, directory.resolve(fileName)), content(offset));
    }

    static String content(long offset) {
        return VERSION + "\n" + offset + "\n";
    }

    /// Empty if the file is missing or malformed.
    ///
    /// @throws LogOpenException if a newer program wrote it
    OptionalLong read(Storage storage, Path directory) throws IOException {
        var file = LiveFileNames.find(storage, directory.resolve(fileName));
        List<String> lines = SmallFiles.readLines(storage, file).orElse(List.of());
        if (lines.size() != 2 || !lines.get(1).matches("\\d{1,18}")) {
            return OptionalLong.empty();
        }
        var version = lines.getFirst();
        if (version.matches("[1-9]\\d{0,8}")) {
            throw new LogOpenException(new LogOpenFailure.UnknownVersion(file, version));
        }
        return version.equals(VERSION) ? OptionalLong.of(Long.parseLong(lines.get(1))) : OptionalLong.empty();
    }
}
