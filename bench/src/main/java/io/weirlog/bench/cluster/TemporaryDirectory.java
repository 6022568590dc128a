package io.weirlog.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A directory for the data of one measurement. Closing deletes it.
public record TemporaryDirectory(Path path) implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 50;
    private static final long PAUSE_MILLIS = 100;

    public static TemporaryDirectory create() throws IOException {
        return in(Optional.empty());
    }

    /// @param parent the parent directory, or empty for the system's temporary directory
    public static TemporaryDirectory in(Optional<Path> parent) throws IOException {
        var place = parent.orElse(Path.of(System.getProperty("java.io.tmpdir")));
        return new TemporaryDirectory(Files.createTempDirectory(place.toAbsolutePath(), "weirlog-bench"));
    }

    /// Tries several times, because a process that is about to end may still write there.
    @Override
    public void close() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try (var paths = Files.walk(path)) {
                for (var each : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(each);
                }
                return;
            } catch (NoSuchFileException e) {
                return;
            } catch (IOException | UncheckedIOException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
            }
        }
    }
}
