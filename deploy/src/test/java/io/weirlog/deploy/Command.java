package io.weirlog.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.weirlog.cli.Commands;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;

/// A `weirlog` command that has run in the test's JVM. Where the process itself is the subject, use [Run#weirlog].
///
/// @param output standard output and standard error together
public record Command(String name, int exitCode, String output) {
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    public static Command run(String... arguments) {
        return runWithInput("", arguments);
    }

    public static Command runWithInput(String input, String... arguments) {
        var name = "weirlog " + String.join(" ", arguments);
        var output = new ByteArrayOutputStream();
        int exitCode = assertTimeoutPreemptively(
                DEADLINE,
                () -> Commands.run(new ByteArrayInputStream(input.getBytes(UTF_8)), output, output, arguments),
                () -> name + " does not end:\n" + output.toString(UTF_8));
        return new Command(name, exitCode, output.toString(UTF_8));
    }

    /// Checks that it has succeeded, and returns the lines of its output.
    public List<String> success() {
        assertEquals(0, exitCode, () -> name + " failed:\n" + output);
        return output.lines().toList();
    }
}
