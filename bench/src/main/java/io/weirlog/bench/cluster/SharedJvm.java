package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/// Calls a program's `main` several times at once. The first argument names its class. Each further one holds the
/// arguments of one call, a line for each.
final class SharedJvm {
    /// Each call configures the JVM's logging, which is not safe for two at once.
    private static final Duration HEAD_START = Duration.ofSeconds(3);

    private SharedJvm() {}

    public static void main(String[] arguments) throws ReflectiveOperationException, InterruptedException {
        var main = Class.forName(arguments[0]).getMethod("main", String[].class);
        for (var i = 1; i < arguments.length; i++) {
            Object own = arguments[i].split("\n", -1);
            Thread.ofPlatform()
                    .name("main-" + i)
                    .start(() -> {
                        try {
                            main.invoke(null, own);
                        } catch (ReflectiveOperationException e) {
                            throw new IllegalStateException(e);
                        }
                    })
                    .join(HEAD_START);
        }
    }

    /// Returns a class path with only this class, so that a node sees none of the benchmark's libraries and resources.
    static Path copyTo(Path folder) throws IOException {
        var name = SharedJvm.class.getName().replace('.', '/') + ".class";
        var file = folder.resolve(name);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        try (var bytes = Objects.requireNonNull(SharedJvm.class.getResourceAsStream("/" + name))) {
            Files.copy(bytes, file);
        }
        return folder;
    }
}
