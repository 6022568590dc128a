package io.weirlog.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens files with `O_DIRECT`. Linux first writes dirty pages of the range, so a read sees everything that was
/// written.
final class DirectIo {
    private static final Logger LOG = LoggerFactory.getLogger(DirectIo.class);
    private static final Optional<OpenOption> DIRECT = findOption();
    private static final AtomicBoolean FALLBACK_LOGGED = new AtomicBoolean();

    private DirectIo() {}

    /// Uses reflection, because the compiler warns about the module `jdk.unsupported`.
    private static Optional<OpenOption> findOption() {
        try {
            var options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return Optional.of((OpenOption) options.getField("DIRECT").get(null));
        } catch (ReflectiveOperationException e) {
            LOG.warn("this Java runtime cannot bypass the page cache", e);
            return Optional.empty();
        }
    }

    /// See [Storage#readUncached].
    ///
    /// @return false if the file cannot be read in this way; the target is unchanged then
    static boolean read(Path file, long position, ByteBuffer target) throws IOException {
        try (var channel = open(file, StandardOpenOption.READ)) {
            // One call: it returns fewer bytes only at the file's end, or before a block that cannot be read.
            return channel != null && transfer(file, () -> channel.read(target, position));
        }
    }

    /// Returns null if the file cannot be opened in this way.
    static @Nullable FileChannel open(Path file, OpenOption... options) throws NoSuchFileException {
        if (DIRECT.isEmpty()) {
            return null;
        }
        var all = new HashSet<>(List.of(options));
        all.add(DIRECT.get());
        try {
            return FileChannel.open(file, all);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            fallBack(file, e); // An ordinary call reports any error that `O_DIRECT` did not cause.
            return null;
        }
    }

    /// Runs a read or a write. Returns false if it was refused, because it is not aligned to the file system's blocks.
    static boolean transfer(Path file, IoAction call) throws IOException {
        try {
            call.run();
            return true;
        } catch (IOException e) {
            if (isRefusal(e)) {
                return fallBack(file, e);
            }
            throw e;
        }
    }

    /// Whether Java or the kernel refused an unaligned call. Neither has a distinct exception type for that.
    private static boolean isRefusal(IOException failure) {
        var message = String.valueOf(failure.getMessage());
        return message.contains("block size") || SystemErrors.INVALID_ARGUMENT.isIn(message);
    }

    private static boolean fallBack(Path file, Exception reason) {
        if (FALLBACK_LOGGED.compareAndSet(false, true)) {
            LOG.info("{} is used through the page cache: {}", file, reason.getMessage());
        }
        return false;
    }
}
