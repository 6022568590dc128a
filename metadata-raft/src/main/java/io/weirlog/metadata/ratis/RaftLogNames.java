package io.weirlog.metadata.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// The files of Ratis' log, `log_FIRST-LAST` and `log_inprogress_FIRST`.
public final class RaftLogNames {
    /// The file name prefix of the open segment.
    static final String OPEN = "log_inprogress_";

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d{1,18})(?:-\\d+)?");

    private RaftLogNames() {}

    public static boolean isName(String name) {
        return SEGMENT.matcher(name).matches();
    }

    /// Returns the index of a segment's first entry, parsed from its file name.
    static long firstIndexOf(String name) {
        var segment = SEGMENT.matcher(name);
        if (!segment.matches()) {
            throw new IllegalArgumentException(name + " is no file of a Raft log");
        }
        return Long.parseLong(segment.group(1));
    }

    /// The index of the first entry in `directory`; empty if it has no log.
    static OptionalLong firstIndex(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(RaftLogNames::isName)
                    .mapToLong(RaftLogNames::firstIndexOf)
                    .min();
        }
    }
}
