package io.weirlog.replication.directory;

import java.nio.file.Path;
import java.util.Map;

/// The data directories that the broker had at an earlier start, and that are now left out or replaced by empty ones.
///
/// @param giveUpCommands the command that gives each one up, by its former entry in `data.dirs`
/// @param forget removes the record of them, so that later starts no longer expect them; may wait for a disk
public record AbsentDirectories(Map<Path, String> giveUpCommands, Runnable forget) {
    public static final AbsentDirectories NONE = new AbsentDirectories(Map.of(), () -> {});
}
