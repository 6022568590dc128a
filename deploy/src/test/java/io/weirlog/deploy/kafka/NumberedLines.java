package io.weirlog.deploy.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import io.weirlog.deploy.LoadThreads;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Appends the lines 0, 1, 2 … to a file or a named pipe at a steady rate, as the input of a program.
final class NumberedLines implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(40);
    /// With leading zeros. kcat waits for 1 KiB of input at a time, so it would send short lines only seldom.
    private static final int DIGITS = 255;

    private final LoadThreads threads = new LoadThreads();
    /// Only the writing thread changes it.
    private volatile long written;

    private NumberedLines() {}

    static NumberedLines start(Path file) {
        var lines = new NumberedLines();
        lines.threads.start("lines", () -> lines.write(file));
        return lines;
    }

    private void write(Path file) throws IOException {
        try (var output = new FileOutputStream(file.toFile(), true)) {
            for (var number = 0L; threads.goesOnAfter(PAUSE); written = ++number) {
                output.write((Strings.padStart(Long.toString(number), DIGITS, '0') + "\n").getBytes(UTF_8));
            }
        }
    }

    long written() {
        return written;
    }

    /// Closes the file, and returns how many lines it got.
    long finish() {
        threads.finish();
        return written;
    }

    @Override
    public void close() {
        threads.close();
    }
}
