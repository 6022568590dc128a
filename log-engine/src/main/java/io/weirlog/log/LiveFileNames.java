package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The two names of the live files that older versions must discard. The *legacy* name ends like that of a leftover,
/// and [LogFileNames] identifies the file by it. The *plain* name says what the file holds, and needs feature level 5.
///
/// Each file is used under the name that it has, so any mix of names is a valid log. Both names exist only if a crash
/// has kept some of a directory's unsynced changes. Either file is then a state that the crash may leave. The legacy
/// one counts, and recovery deletes the other.
final class LiveFileNames {
    private static final Map<String, String> PLAIN = Map.of(
            LogFileNames.DROPPED_DELETES, "dropped-deletes",
            LogFileNames.CLOSED_SEGMENTS, "segment-count",
            LogFileNames.TRANSACTION_CHECKSUMS, "transaction-checksums",
            LogFileNames.RECOVERY_POINTS, "recovery-points",
            LogFileNames.SNAPSHOT_COPY, ".snapshot-copy",
            LogFileNames.EARLIER_BATCHES, ".earlier-batches");
    private static final Map<String, String> LEGACY =
            PLAIN.keySet().stream().collect(Collectors.toUnmodifiableMap(PLAIN::get, name -> name));

    private LiveFileNames() {}

    /// Translates a legacy name, and returns any other unchanged.
    static String plain(String name) {
        return translate(name, PLAIN);
    }

    static Path plain(Path file) {
        return file.resolveSibling(plain(String.valueOf(file.getFileName())));
    }

    /// Translates a plain name, and returns any other unchanged.
    static String legacy(String name) {
        return translate(name, LEGACY);
    }

    private static String translate(String name, Map<String, String> table) {
        var start = name.indexOf('.') == LogFileNames.DIGITS ? LogFileNames.DIGITS : 0;
        var translated = table.get(name.substring(start));
        return translated == null ? name : name.substring(0, start) + translated;
    }

    /// Returns the path under which a file exists, or else the legacy one.
    static Path find(Storage storage, Path legacy) {
        return find(storage, legacy, false);
    }

    /// Returns the path under which a file exists, or else the one under which it is to be created.
    static Path find(Storage storage, Path legacy, boolean createsPlain) {
        var plain = plain(legacy);
        if (plain.equals(legacy) || storage.exists(legacy)) {
            return legacy;
        }
        return createsPlain || storage.exists(plain) ? plain : legacy;
    }

    /// Returns the name that a text file's copy should have, if a crash has kept the renaming of only one of the two.
    static Optional<String> ofPartedCopy(String name, List<String> names) {
        var file = name.replace(SmallFiles.TEMPORARY, "");
        var other = plain(file).equals(file) ? legacy(file) : plain(file);
        var isParted = name.endsWith(SmallFiles.TEMPORARY)
                && LogFileNames.isText(file)
                && !names.contains(file)
                && names.contains(other);
        return Optional.of(other + SmallFiles.TEMPORARY).filter(copy -> isParted && !names.contains(copy));
    }

    /// Whether this is a file with a plain name, or its copy, although `names` also has the legacy one.
    static boolean isShadowed(String name, List<String> names) {
        var original = name.replace(SmallFiles.TEMPORARY, "");
        return !legacy(original).equals(original) && names.contains(legacy(original));
    }
}
