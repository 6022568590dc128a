package io.weirlog.deploy;

import io.weirlog.cli.Commands;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The script `deploy/src/test/weirlog-stand-in` replaces the launcher in a real shell. It hands all commands but `dev`
/// and `server` to one JVM, which spares a start for each command.
final class StandIn {
    /// This variable tells the script the folder that [#jvm] was given.
    static final String CALLS = "STAND_IN_CALLS";

    private StandIn() {}

    /// Makes the script the folder's `./weirlog`.
    static void link(Path folder) throws IOException {
        Files.createSymbolicLink(
                folder.resolve("weirlog"), Repository.ROOT.resolve("deploy/src/test/weirlog-stand-in"));
    }

    /// Prepares the JVM behind the script. The commands see the working directory and environment that the caller gives
    /// to this JVM. It opens its queue for writing too, so that its input does not end after a call.
    ///
    /// @param calls an empty folder
    static ProcessBuilder jvm(Path calls) throws InterruptedException {
        var queue = calls.resolve("queue").toString();
        try (var making = Run.of(new ProcessBuilder("mkfifo", queue))) {
            making.success();
        }
        return new ProcessBuilder(
                "sh",
                "-c",
                "exec \"$@\" <>\"$0\"",
                queue,
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                Repository.ROOT.resolve("deploy/target/weirlog/lib") + "/*" + File.pathSeparator
                        + Repository.ROOT.resolve("deploy/target/test-classes"),
                Commands.class.getName());
    }
}
