package io.weirlog.replication.directory;

import io.weirlog.common.DirectoryNames;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/// A folder that holds partitions, one directory for each: usually one folder for each disk.
///
/// @param problem why it cannot be used until the broker restarts; empty if it can
/// @param id the id by which the metadata know it; empty if it could not be read
/// @param advice present if the remedy for the problem is known
public record DataDirectory(Path path, Optional<String> problem, Optional<UUID> id, Optional<DirectoryAdvice> advice) {

    public DataDirectory(Path path, Optional<String> problem) {
        this(path, problem, Optional.empty(), Optional.empty());
    }

    public static DataDirectory of(Path path) {
        return new DataDirectory(path, Optional.empty());
    }

    /// Matches the directory's id, its path, and the parent of its path, which is what `data.dirs` lists.
    public boolean isCalled(String name) {
        var id = id().map(UUID::toString).orElse("");
        return DirectoryNames.matches(name, path.toString(), id)
                || DirectoryNames.matches(
                        name, path.toAbsolutePath().normalize().toString(), id);
    }
}
