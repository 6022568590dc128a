package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/// Scripts and configurations written for the latest release go on working: in `released/VERSION`, `usage.txt` is
/// what [Usage] prints with its classes, and `command-lines.txt` has the commands of its documentation.
class ReleasedUsageTest {
    private static final String VERSION = "0.6.0";

    private static final String RETIRED = "the key is accepted and ignored, because its safer value always applies";

    private static final String LINGER = "--linger: 1 values, default PT0.005S";

    /// The beginnings of the release's lines that are gone on purpose, each with its reason.
    private static final Map<String, String> GONE = Map.of(
            "auth.topic.configs.strict", RETIRED,
            "cluster.defaults", RETIRED,
            "kafka.group.names.strict", RETIRED,
            "offsets.retention.minutes, WEIRLOG_OFFSETS_RETENTION_MINUTES: default", "offsets do not expire by age",
            "queue.long.retries.enable", RETIRED,
            "schemas.compatibility.strict", RETIRED,
            "weirlog consume --isolation: 1 values, default READ_UNCOMMITTED", "committed records are the default",
            "weirlog consume --timeout: 1 values, default PT5S", "it ends at the partitions' ends",
            "client.host, WEIRLOG_CLIENT_HOST: default 0.0.0.0", "without auth.mode, a node listens only on loopback");

    @Test
    void whatCouldBeWrittenMeansTheSame() {
        var missing = new TreeSet<>(released("usage.txt"));
        missing.removeAll(Usage.lines());
        // Without the option, the wait follows the load.
        assertTrue(missing.removeIf(line -> line.endsWith(LINGER)), LINGER + " is back");
        GONE.keySet().forEach(gone -> assertTrue(missing.removeIf(line -> line.startsWith(gone)), gone + " is back"));
        assertEquals(Set.of(), missing);
    }

    @Test
    void documentedCommandsAreTaken() {
        var commandLine = Main.commandLine(Streams.ofProcess());
        for (var line : released("command-lines.txt")) {
            assertDoesNotThrow(() -> commandLine.parseArgs(line.split(" ")), line);
        }
    }

    private static List<String> released(String name) {
        try (var file = Objects.requireNonNull(
                ReleasedUsageTest.class.getResourceAsStream("/released/" + VERSION + "/" + name), name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
