package io.weirlog.deploy;

import java.nio.file.Path;

/// The client libraries as the tarball and a release have them.
public final class Libraries {
    private static final long BUILD_SECONDS = 600;

    private Libraries() {}

    /// Fills the folder like the tarball's `share`. The script builds a library only once for the same sources.
    public static void packageIn(Path folder) throws InterruptedException {
        var script = Repository.ROOT.resolve("deploy/tarball/libraries");
        try (var run = Run.of(new ProcessBuilder(script.toString(), folder.toString()))) {
            run.success(BUILD_SECONDS);
        }
    }
}
