package io.weirlog.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.LongStream;

/// The seeds of `failed-seeds.txt`, which the quick tier runs beside its sample.
public enum FailedSeeds {
    CLUSTER,
    GROUPS,
    TRANSACTIONS;

    private static final Path FILE = Path.of("src/test/resources/failed-seeds.txt");

    /// Returns the seeds that once failed in this simulator. A line that names no simulator is an error.
    public LongStream seeds() throws IOException {
        return Files.readAllLines(FILE).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" ", 3))
                .filter(words -> valueOf(words[0].toUpperCase(Locale.ROOT)) == this)
                .mapToLong(words -> Long.parseLong(words[1]));
    }
}
