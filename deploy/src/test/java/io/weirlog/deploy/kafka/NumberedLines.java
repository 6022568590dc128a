package io.weirlog.deploy.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/// Appends the lines 0, 1, 2 … to a file or a named pipe at a steady rate, as the input of a program.
final class NumberedLines implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(40);
    /// With leading zeros. kcat waits for 1 KiB of input at a time, so it would send short lines only seldom.
    private static final int DIGITS = 255;

    private final FutureTask<Long> writing;
    private volatile boolean stopping;
    /// Only the writing thread changes it.
    private volatile long written;

    private NumberedLines(Path file) {
        this.writing = new FutureTask<>(() -> write(file));
    }

    static NumberedLines start(Path file) {
        var lines = new NumberedLines(file);
        Thread.ofPlatform().name("lines").daemon().start(lines.writing);
        return lines;
    }

    private long write(Path file) throws IOException {
        try (var output = new FileOutputStream(file.toFile(), true)) {
            for (var number = 0L; !stopping; written = ++number) {
                var digits = Long.toString(number);
                output.write(("0".repeat(DIGITS - digits.length()) + digits + "\n").getBytes(UTF_8));
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
        return written;
    }

    long written() {
        return written;
    }

    /// Closes the file, and returns how many lines it got.
    long finish() throws InterruptedException, ExecutionException, TimeoutException {
        stopping = true;
        return writing.get(60, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        stopping = true;
    }
}
