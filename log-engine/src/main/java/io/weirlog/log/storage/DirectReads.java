package io.weirlog.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads with `O_DIRECT`. Linux first writes dirty pages of the range, so such a read sees everything that was written.
final class DirectReads {
    private static final Logger LOG = LoggerFactory.getLogger(DirectReads.class);
    private static final Optional<OpenOption> DIRECT = findOption();
    private static final AtomicBoolean FALLBACK_LOGGED = new AtomicBoolean();

    private DirectReads() {}

    /// Uses reflection, because the compiler warns about the module `jdk.unsupported`.
    private static Optional<OpenOption> findOption() {
        try {
            var options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return Optional.of((OpenOption) options.getField("DIRECT").get(null));
        } catch (ReflectiveOperationException e) {
            LOG.warn("this Java runtime cannot read past the page cache", e);
            return Optional.empty();
        }
    }

    /// See [Storage#readUncached].
    ///
    /// @return false if the file cannot be read in this way; the target is unchanged then
    static boolean read(Path file, long position, ByteBuffer target) throws IOException {
        if (DIRECT.isEmpty()) {
            return false;
        }
        FileChannel opened;
        try {
            opened = FileChannel.open(file, StandardOpenOption.READ, DIRECT.get());
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            return fallBack(file, e); // An ordinary read reports any error that `O_DIRECT` did not cause.
        }
        try (var channel = opened) {
            // One call: it returns fewer bytes only at the file's end, or before a block that cannot be read.
            channel.read(target, position);
            return true;
        } catch (IOException e) {
            if (isRefusal(e)) {
                return fallBack(file, e);
            }
            throw e;
        }
    }

    /// Whether Java or the kernel refused an unaligned read. Neither has a distinct exception type for that.
    private static boolean isRefusal(IOException failure) {
        var message = String.valueOf(failure.getMessage());
        return message.contains("block size") || SystemErrors.INVALID_ARGUMENT.isIn(message);
    }

    private static boolean fallBack(Path file, Exception reason) {
        if (FALLBACK_LOGGED.compareAndSet(false, true)) {
            LOG.info("{} is read through the page cache: {}", file, reason.getMessage());
        }
        return false;
    }
}
