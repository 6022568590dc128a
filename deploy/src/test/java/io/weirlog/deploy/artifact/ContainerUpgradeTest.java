package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.metadata.image.FeatureRange;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Containers of the latest release without logins are upgraded, taken back, upgraded again and raised to the newest
/// level. Meanwhile that release's commands write and read.
@Tag("long")
@Timeout(1200)
@Needs({Tool.PODMAN, Tool.RELEASED_VERSION})
class ContainerUpgradeTest {
    private static final String RELEASED = "weirlog:" + Released.LATEST.version();
    private static final String NO_LOGINS = "WEIRLOG_AUTH_MODE=off";
    private static final int NODES = 3;

    @AutoClose
    private final Podman podman;

    ContainerUpgradeTest(@TempDir Path folder) throws IOException {
        podman = Podman.in(folder);
    }

    /// The builds have their own deadlines. On a busy machine they would use up most of the test's.
    @BeforeEach
    void loadImages() throws InterruptedException {
        podman.run("load", "--input", BuiltImage.archiveOf(Released.LATEST).toString());
        podman.run("load", "--input", BuiltImage.get().archive.toString());
    }

    @Test
    void noWriteFailsAndNoRecordIsLost() throws Exception {
        podman.needsToRun(RELEASED);
        podman.run("network", "create", podman.network);
        for (int id = 1; id <= NODES; id++) {
            start(id, RELEASED);
        }
        awaitHealth(1);
        weirlog("topic create events -p 3");

        try (var load = ContainerLoad.start(podman, RELEASED, "events")) {
            stop(1);
            start(1, BuiltImage.NAME);
            assertEquals("2", podman.run("wait", "node-1").getLast());
            assertTrue(podman.logs("node-1").contains(NO_LOGINS));

            replaceEach(BuiltImage.NAME, load);
            assertLevel(Released.LATEST.featureLevel());
            replaceEach(RELEASED, load);
            replaceEach(BuiltImage.NAME, load);
            weirlog("cluster upgrade --yes");
            assertLevel(FeatureRange.SUPPORTED.max());
            load.awaitMore(400);
            System.out.println(load.finish() + " records through three rolling restarts, none lost, none twice");
        }
    }

    private void replaceEach(String image, ContainerLoad load) throws InterruptedException {
        for (int id = 1; id <= NODES; id++) {
            stop(id);
            start(id, "-e " + NO_LOGINS + " " + image);
            awaitHealth(id);
            load.awaitMore(200);
        }
    }

    /// @param image may follow further options
    private void start(int id, String image) throws InterruptedException {
        podman.shell("""
            podman run -d --name node-%1$d --network %2$s --read-only --tmpfs /tmp -v node-%1$d:/var/lib/weirlog \
            -e WEIRLOG_CLUSTER_ID=streams -e WEIRLOG_NODE_ID=%1$d -e WEIRLOG_CLIENT_ADVERTISED_HOST=node-%1$d \
            -e WEIRLOG_CONTROLLER_QUORUM=1@node-1,2@node-2,3@node-3 %3$s""".formatted(id, podman.network, image));
    }

    private void stop(int id) throws InterruptedException {
        podman.shell("podman stop --time 60 node-%1$d && podman rm node-%1$d".formatted(id));
    }

    private void awaitHealth(int id) throws InterruptedException {
        var health = "weirlog probe && weirlog cluster health";
        podman.await("the cluster is healthy", () -> podman.succeeds("exec", "node-" + id, "sh", "-c", health));
    }

    private String weirlog(String arguments) throws InterruptedException {
        return String.join("\n", podman.shell("podman exec node-1 weirlog " + arguments));
    }

    private void assertLevel(int level) throws InterruptedException {
        assertEquals(
                Integer.toString(level), Documents.match("\"feature_level\":(\\d+)", weirlog("cluster info -o json")));
    }
}
