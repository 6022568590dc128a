package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.support.Streams;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts and configurations written for a released version go on working: in `released/VERSION`, `usage.txt` is
/// what [Usage] prints with its classes, and `command-lines.txt` has the commands of its documentation.
@ParameterizedClass
@ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"})
class ReleasedUsageTest {
    /// Lines of a release that are gone, and why nobody misses them.
    private static final Map<String, String> GONE = Map.of(
            "tls.mode takes off as false",
            "it means the same, and is printed as OFF since there are four modes",
            "tls.mode takes on as true",
            "as for off",
            "weirlog tls init --client: 1 values, repeatable, default [client]",
            "it is made as before, unless a folder has one already: then init used to fail",
            "weirlog probe --http-port: 1 values, default 7180",
            "the node's configuration may say another one; without it, the default is as before",
            "weirlog produce --header: 1 values, repeatable, default {}",
            "the default is still no header, printed as [] since names may repeat",
            "weirlog produce -H: 1 values, repeatable, default {}",
            "as for --header");

    /// Commands whose argument has become optional: a role, the user who has logged in, or `--all` can take its place.
    private static final List<String> OPTIONAL_ARGUMENT = List.of(
            "acl add", "acl explain", "acl remove", "explain user", "token create", "topic alter", "user password");

    private final String version;

    ReleasedUsageTest(String version) {
        this.version = version;
    }

    @Test
    void whatCouldBeWrittenMeansTheSame() {
        var missing = new TreeSet<>(released("usage.txt"));
        var present = Usage.lines();
        missing.removeAll(present);
        for (var command : OPTIONAL_ARGUMENT) {
            var argument = "weirlog " + command + " argument 0: ";
            if (present.stream().anyMatch(line -> line.startsWith(argument + "0..1 values"))) {
                missing.remove(argument + "1 values, default ");
                missing.remove("weirlog " + command + " needs argument 0");
            }
        }
        missing.removeAll(GONE.keySet());
        assertEquals(Set.of(), missing);
    }

    @Test
    void documentedCommandsAreTaken() {
        var commandLine = Main.commandLine(Streams.ofProcess());
        for (var line : released("command-lines.txt")) {
            assertDoesNotThrow(() -> commandLine.parseArgs(line.split(" ")), line);
        }
    }

    private List<String> released(String name) {
        try (var file = Objects.requireNonNull(
                ReleasedUsageTest.class.getResourceAsStream("/released/" + version + "/" + name), name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
