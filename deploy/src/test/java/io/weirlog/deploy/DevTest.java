package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that cannot start says so in one line and ends, and leaves the one that runs alone.
@Tag("side-by-side")
@Tag("long")
class DevTest {
    @TempDir
    private Path folder;

    @TempDir
    private static Path data;

    @AutoClose
    private static DevNode node;

    @BeforeAll
    static void start() throws InterruptedException {
        node = DevNode.start(data);
    }

    @Test
    void aFolderInUseIsRefused() throws Exception {
        assertRefused(data.toString(), "dev", "--data-dir", data.toString(), "--port", "0");
        assertRefused(data.toString(), "quickstart", "--data-dir", data.toString());
        assertServes();
    }

    @Test
    void aPortInUseIsRefused() throws Exception {
        var port = node.address.substring(node.address.indexOf(':') + 1);
        assertRefused(port, "dev", "--data-dir", folder.resolve("two").toString(), "--port", port);
        assertServes();
    }

    @Test
    void aPortInUseForKafkasClientsIsRefused() throws Exception {
        var port = node.address.substring(node.address.indexOf(':') + 1);
        assertRefused(
                "cannot listen on 127.0.0.1:" + port + ": is the port in use? Give another with kafka.port or --kafka",
                "dev",
                "--data-dir",
                folder.resolve("two").toString(),
                "--port",
                "0",
                "--kafka",
                port);
        assertServes();
    }

    @Test
    void aFolderThatCannotBeMadeIsRefused() throws IOException, InterruptedException {
        var file = Files.createFile(folder.resolve("file"));
        var inside = file.resolve("data").toString();
        assertRefused(inside, "dev", "--data-dir", inside, "--port", "0");
    }

    private static void assertRefused(String named, String... command) throws InterruptedException {
        try (var run = Run.weirlog(command)) {
            assertEquals(1, run.exitCode(), run::output);
            var last = run.lines().getLast();
            assertTrue(last.startsWith("weirlog: ") && last.contains(named), run::output);
            assertTrue(run.lines().stream().noneMatch(line -> line.startsWith("\tat ")), run::output);
        }
    }

    private void assertServes() {
        var topic = "after-" + folder.getFileName();
        var run = Command.run("topic", "create", topic, "-b", node.address);
        assertTrue(run.success().contains("created topic " + topic + " with 1 partition"), run::output);
    }
}
