package io.weirlog.server.node.directory;

import io.weirlog.common.AtomicFile;
import io.weirlog.common.BrokerEpoch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// Records that a broker stopped with all logs flushed and closed. Only such a broker is trusted to have all that it
/// acknowledged (R10, KIP-966).
///
/// ```
/// weirlog-clean-stop 1
/// broker.epoch=42
/// crc32c=0a1b2c3d
/// ```
public final class CleanShutdownFile {
    private static final Pattern TEXT = Pattern.compile("""
        (weirlog-clean-stop 1
        broker\\.epoch=([0-9]{1,18})
        )crc32c=([0-9a-f]{8})
        """);

    private CleanShutdownFile() {}

    /// Returns the broker epoch of the incarnation that stopped cleanly; empty if the file is missing or corrupt.
    public static Optional<BrokerEpoch> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        var fields = TEXT.matcher(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1));
        boolean sound = fields.matches() && crc(fields.group(1)).equals(fields.group(3));
        return sound ? Optional.of(new BrokerEpoch(Long.parseLong(fields.group(2)))) : Optional.empty();
    }

    /// Deletes the file durably, because it does not cover later writes.
    public static void remove(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            AtomicFile.syncDirectory(
                    Objects.requireNonNull(file.toAbsolutePath().getParent()));
        }
    }

    public static void write(Path file, BrokerEpoch epoch) throws IOException {
        var text = "weirlog-clean-stop 1\nbroker.epoch=" + epoch + "\n";
        AtomicFile.write(file, (text + "crc32c=" + crc(text) + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String crc(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return String.format("%08x", crc.getValue());
    }
}
