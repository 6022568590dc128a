package io.weirlog.replication.directory;

import java.nio.file.Path;

/// Reports the space that the disks have for writes other than producers' appends, which are limited elsewhere. Owner
/// threads call it, so it must not block.
public interface DiskSpace {
    /// The implementation for disks whose space is not monitored: every write is allowed, and fails if it does not fit.
    DiskSpace UNKNOWN = new DiskSpace() {
        @Override
        public boolean mayFollow(Path directory) {
            return true;
        }

        @Override
        public boolean mayResume(Path directory) {
            return true;
        }
    };

    /// Returns whether a follower has room to append its leader's batches.
    ///
    /// @param directory the partition's directory
    boolean mayFollow(Path directory);

    /// Whether [#mayFollow] would still hold after this many more bytes are written.
    default boolean mayWrite(Path directory, long bytes) {
        return mayFollow(directory);
    }

    /// Whether this many bytes may come from another disk, without taking the room of the replicas that are here.
    default boolean mayMoveIn(Path directory, long bytes) {
        return mayResume(directory) && mayWrite(directory, bytes);
    }

    /// Returns whether a replica that ran out of room may resume. This needs more space than [#mayFollow], so that the
    /// replica does not stop again at once.
    boolean mayResume(Path directory);
}
