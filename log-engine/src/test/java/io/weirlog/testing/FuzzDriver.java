package io.weirlog.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Connects a [FuzzTarget] to Jazzer. Jazzer finds these methods by name, so no module depends on it.
public final class FuzzDriver {
    private static @Nullable FuzzTarget target;

    private FuzzDriver() {}

    /// Adds the target's seeds to the corpus, and runs them so that loading classes counts against no input's deadline.
    public static void fuzzerInitialize() throws Exception {
        var constructor = Class.forName(System.getProperty("weirlog.fuzz.target"))
                .asSubclass(FuzzTarget.class)
                .getDeclaredConstructor();
        constructor.setAccessible(true);
        target = constructor.newInstance();
        int number = 0;
        for (var seed : target.seeds()) {
            Files.write(Path.of(System.getProperty("weirlog.fuzz.corpus"), "seed-" + number++), seed);
            target.check(seed);
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        Objects.requireNonNull(target).check(input);
    }
}
