package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The *legacy* names that versions before 0.5.0 gave to six kinds of live files. They end like those of leftovers. New
/// files get the *plain* names of [LogFileNames].
///
/// Each file is used under the name that it has, so any mix of names is a valid log. Both names exist only if a crash
/// has kept some of a directory's unsynced changes. Either file is then a state that the crash may leave. The legacy
/// one counts, and recovery deletes the other.
final class LiveFileNames {
    private static final Map<String, String> LEGACY = Map.of(
            LogFileNames.DROPPED_DELETES, "cleaner-offset.deleted",
            LogFileNames.CLOSED_SEGMENTS, "clean-shutdown.deleted",
            LogFileNames.TRANSACTION_CHECKSUMS, "synced-offset.deleted",
            LogFileNames.RECOVERY_POINTS, "synced-offset.cleaned",
            LogFileNames.SNAPSHOT_COPY, ".snapshot.cleaned",
            LogFileNames.EARLIER_BATCHES, ".snapshot.deleted");
    private static final Map<String, String> PLAIN =
            LEGACY.keySet().stream().collect(Collectors.toUnmodifiableMap(LEGACY::get, name -> name));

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

    /// Returns the path under which a file exists, or else the one under which it is to be created.
    static Path find(Storage storage, Path plain) {
        var name = String.valueOf(plain.getFileName());
        var legacy = legacy(name);
        return !legacy.equals(name) && storage.exists(plain.resolveSibling(legacy))
                ? plain.resolveSibling(legacy)
                : plain;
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
