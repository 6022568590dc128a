package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `weirlog dev --kafka`: programs for Kafka connect to what it prints, and find topics as tutorials expect them.
@Timeout(180)
@Tag("side-by-side")
@Tag("long")
class DevKafkaTest {
    private static final String KAFKA = "kafka ";

    @TempDir
    private Path folder;

    private Run start(String... more) {
        return Run.weirlog(
                Stream.of(List.of("dev", "--data-dir", folder.toString(), "--port", "0"), Arrays.asList(more))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    /// What the README says, and the command that is printed.
    @Test
    @Needs(Tool.KCAT)
    void whatIsWrittenThereWorks() throws Exception {
        var port = Integer.toString(FreePorts.next());
        var readme = Files.readAllLines(Repository.ROOT.resolve("README.md")).stream()
                .filter(line -> line.contains("kcat -b 127.0.0.1:9092 "))
                .map(line -> line.replace("9092", port))
                .toList();
        assertEquals(2, readme.size());
        try (var node = start("--kafka", port)) {
            assertEquals(KAFKA + "127.0.0.1:" + port, node.line(line -> line.startsWith(KAFKA)));
            assertTrue(shell(readme.getFirst()).isEmpty());
            assertTrue(shell(readme.getLast()).contains("a table"));
            var printed = node.line(line -> line.startsWith("  kcat "));
            assertTrue(shell(printed).contains("  topic \"orders\" with 1 partitions:"));
        }
    }

    private List<String> shell(String command) throws InterruptedException {
        try (var run = Run.shell(command, folder)) {
            return run.success();
        }
    }

    @Test
    void eachOfSeveralNodesHasAPort() throws Exception {
        try (var cluster = start("--nodes", "3", "--kafka", Integer.toString(FreePorts.next()))) {
            var addresses = cluster.line(line -> line.startsWith(KAFKA)).substring(KAFKA.length());
            assertEquals(3, Set.of(addresses.split(",", -1)).size(), addresses);
            assertEquals(KafkaRoundTrip.BY_ALL_THREE, KafkaRoundTrip.run(addresses, "orders"));
        }
    }

    @Test
    void withoutTheFlagNothingIsSaidOfIt() throws Exception {
        try (var node = start()) {
            node.awaitReady();
            node.stop();
            assertTrue(node.lines().stream().noneMatch(line -> line.startsWith(KAFKA)), node::output);
        }
    }
}
