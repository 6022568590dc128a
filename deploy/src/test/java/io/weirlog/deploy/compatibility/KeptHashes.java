package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The output of `weirlog metadata hash` for each kept node. Records can read whole although the metadata replay to
/// another state. A controller that replays its log would then differ from one that loads a snapshot.
///
/// Version 0.6.0 has computed the hashes of the releases before it.
final class KeptHashes {
    private KeptHashes() {}

    static void write(Released release, List<Path> nodes) throws IOException, InterruptedException {
        var hashes = new ArrayList<String>();
        for (var node : nodes) {
            try (var files = Files.walk(node.resolve("metadata"))) {
                assertTrue(
                        files.anyMatch(file -> file.getFileName().toString().startsWith("snapshot.")), node::toString);
            }
            var command = Run.weirlogBuilder("metadata", "hash", node.toString());
            command.command().addAll(0, release.prefix());
            try (var run = Run.of(command)) {
                hashes.addAll(run.success());
            }
        }
        Files.write(file(release, nodes), hashes);
    }

    static void check(Released release, List<Path> nodes) throws IOException {
        var hashes = nodes.stream()
                .flatMap(node -> Command.run("metadata", "hash", node.toString()).success().stream())
                .toList();
        assertEquals(Files.readAllLines(file(release, nodes)), hashes);
    }

    private static Path file(Released release, List<Path> nodes) {
        return release.kept().resolve("hashes-" + nodes.size() + ".txt");
    }
}
