package io.weirlog.log;

import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The empty file `needs-journal.<bytes>`, by which a start notices a lost or shortened [Journal].
///
/// The marker becomes durable after the journal and before its first entry, and is durably deleted before the journal.
/// So no crash leaves a marker without a whole journal.
public final class JournalMarker {
    private static final String PREFIX = "needs-journal.";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "[0-9]{1,10}");

    private JournalMarker() {}

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    static void create(Storage storage, Path folder, int journalBytes) throws IOException {
        storage.openForWrite(folder.resolve(PREFIX + journalBytes)).close();
        storage.syncDirectory(folder);
    }

    /// @param foundBytes the journal's size, 0 if it is missing
    static void requireWholeJournal(Storage storage, Path folder, long foundBytes) throws IOException {
        for (var name : namesIn(storage, folder)) {
            var expectedBytes = Long.parseLong(name.substring(PREFIX.length()));
            if (foundBytes < expectedBytes) {
                throw new IOException(folder.resolve(Journal.FILE) + " is missing or shortened (" + foundBytes + " of "
                        + expectedBytes + " bytes), so acknowledged records may be lost. Put the original file"
                        + " back, but not one from an earlier backup, which lacks the newest records. Otherwise run"
                        + " `weirlog disk accept-loss journal` to continue as an older copy");
            }
        }
    }

    /// Syncs the directory even if there is no marker, because a killed process may have deleted it without a sync.
    static void delete(Storage storage, Path folder) throws IOException {
        for (var name : namesIn(storage, folder)) {
            storage.delete(folder.resolve(name));
        }
        storage.syncDirectory(folder);
    }

    private static List<String> namesIn(Storage storage, Path folder) throws IOException {
        try {
            return storage.list(folder).stream().filter(JournalMarker::isName).toList();
        } catch (NoSuchFileException newFolder) {
            return List.of();
        }
    }
}
