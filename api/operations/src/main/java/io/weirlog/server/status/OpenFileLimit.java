package io.weirlog.server.status;

import com.sun.management.UnixOperatingSystemMXBean;
import io.weirlog.log.storage.FileStorage;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.OptionalLong;

/// Checks that the process's open file limit is high enough for its partitions.
public final class OpenFileLimit {
    /// File descriptors for connections, metadata, the JVM, and segments being rolled, cleaned or sent.
    private static final long BESIDE_PARTITIONS = 2048;

    private OpenFileLimit() {}

    /// Returns the limit; empty if the operating system does not report one.
    public static OptionalLong ofThisProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? OptionalLong.of(system.getMaxFileDescriptorCount())
                : OptionalLong.empty();
    }

    public static long needed(int partitions) {
        return partitions + FileStorage.REOPENED_FILES_MAX + BESIDE_PARTITIONS;
    }

    /// Returns a warning for the operator; empty if the limit is high enough.
    public static Optional<String> warning(long openFilesMax, int partitions) {
        var needed = needed(partitions);
        return openFilesMax >= needed
                ? Optional.empty()
                : Optional.of("this process may open " + openFilesMax + " files, and its " + partitions
                        + " partitions may take " + needed
                        + ": raise the limit (LimitNOFILE, ulimit -n), or appends will be refused");
    }
}
