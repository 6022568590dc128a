package io.weirlog.deploy.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The folders of three nodes, as the first version left them after a clean stop: a topic "orders" with three
/// partitions on each node, and three records. The nodes start with them as they did before.
@Timeout(300)
@Tag("side-by-side")
@Tag("long")
class FormerClusterTest {
    /// Where the nodes were, which their metadata tell.
    private static final String HOSTS = "127.93.0.";

    @TempDir
    private Path folder;

    @Test
    void theNodesOfTheFirstVersionStartInAnyOrder() throws Exception {
        unpack();
        try (var servers = new ServerProcesses(
                folder, 3, id -> HOSTS + id, id -> List.of(), List.of("http.port=off", "cluster.id=former"))) {
            servers.launch(3);
            servers.launch(1);
            servers.awaitReady(3);
            servers.start(2);
            servers.awaitReady(1);
            try (var client = WeirlogClient.connect(servers.address(2))) {
                assertEquals(3, client.controllers().describe().controllers().size());
                assertEquals(1, client.admin().describeCluster().featureLevel(), "raised only on request");
            }
            var consume = Command.run(
                    "consume",
                    "orders",
                    "--from",
                    "earliest",
                    "--max-records",
                    "3",
                    "--timeout",
                    "60s",
                    "-b",
                    servers.address(2));
            assertTrue(consume.success().containsAll(List.of("one", "two", "three")), consume::output);
            servers.stopAll();
        }
        try (var files = Files.walk(folder)) {
            assertTrue(files.noneMatch(file -> file.toString().contains(".stray")));
        }
    }

    private void unpack() throws IOException {
        try (var zip = new ZipInputStream(
                Objects.requireNonNull(FormerClusterTest.class.getResourceAsStream("/former-cluster.zip")))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                var file = folder.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.write(file, zip.readAllBytes());
            }
        }
    }
}
