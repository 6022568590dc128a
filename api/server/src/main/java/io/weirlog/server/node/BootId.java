package io.weirlog.server.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/// Reads the kernel's boot id. If two incarnations of a broker see the same id, the machine did not reboot between
/// them. The page cache has then kept the first one's writes, unless a sync failed.
final class BootId {
    private static final Path LINUX = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId() {}

    /// Returns empty if the system has no boot id. A reboot cannot be ruled out in that case.
    static Optional<UUID> read() {
        return read(LINUX);
    }

    static Optional<UUID> read(Path file) {
        try {
            return Optional.of(UUID.fromString(
                    Files.readString(file, StandardCharsets.ISO_8859_1).strip()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
