package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.deploy.cluster.Restarts.delete;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Controllers come, lose their disk and go as docs/guides/scaling.md#controllers says, while topics are created all
/// the time.
///
/// `-Dweirlog.controllers=5` uses five controllers instead of three.
@Timeout(300)
@Needs(Tool.NETWORK_NAMESPACES)
@Tag("long")
@Tag("side-by-side")
class ControllerChangesTest {
    private static final int NODES = Integer.getInteger("weirlog.controllers", 3);

    @TempDir
    private Path folder;

    @Test
    void nothingIsLostFromOneToManyAndBack() throws Exception {
        try (var hosts = Namespaces.create(NODES);
                var servers =
                        new ServerProcesses(folder, NODES, hosts::address, hosts::prefix, List.of("http.port=off"))) {
            var all = IntStream.rangeClosed(1, NODES).boxed().toList();
            servers.launchKnowing(1, 1);
            servers.awaitReady(1);
            try (var stream = new TopicStream(servers.addresses())) {
                for (int id = 2; id <= NODES; id++) {
                    stream.awaitMore();
                    join(servers, id);
                }
                assertEquals(all, servers.voters());
                stream.awaitMore();
                replaceWiped(servers, stream, servers.activeController() % NODES + 1);
                assertEquals(all, servers.voters());
                shrink(servers, stream);
                System.out.println(stream.finish() + ", while the controllers changed " + 2 * NODES + " times");
                servers.addresses().forEach(stream::assertShownBy);
            }
            servers.stopAll();
        }
    }

    private static void join(ServerProcesses servers, int id) throws InterruptedException {
        // Node 1 forms the quorum or is in it; whoever else is a controller is found through it.
        int known = id == 1 ? 2 : 1;
        servers.launchKnowing(id, known).line(line -> line.contains("waiting to be added to the controllers"));
        change(servers, known, "add", Integer.toString(id), "--address", servers.host(id) + ":7173");
        servers.awaitReady(id);
    }

    /// The guide's "When a controller's disk is lost".
    private static void replaceWiped(ServerProcesses servers, TopicStream stream, int id) throws Exception {
        servers.run(id).kill();
        var metadata = servers.dataDir(id).resolve("metadata");
        delete(metadata.resolve("raft"));
        var refused = servers.launch(id);
        assertNotEquals(0, refused.exitCode(), refused::output);
        assertTrue(
                refused.output().contains("remove it from the quorum, and let the node join again"), refused::output);
        stream.awaitMore();
        change(servers, id % NODES + 1, "remove", Integer.toString(id));
        Files.move(metadata, metadata.resolveSibling("metadata.lost"));
        join(servers, id);
        stream.awaitMore();
    }

    /// The active one goes first, then the others, until one is left. They go on as brokers, also after a restart.
    private static void shrink(ServerProcesses servers, TopicStream stream) throws InterruptedException {
        for (int left = NODES; left > 1; left--) {
            int gone = left == NODES
                    ? servers.activeController()
                    : servers.voters().getFirst();
            change(servers, gone, "remove", Integer.toString(gone));
            stream.awaitMore();
            if (left == NODES) {
                servers.run(gone).stop();
                servers.launchBroker(gone, servers.voters().getFirst());
                servers.awaitReady(gone);
            }
        }
        assertEquals(1, servers.voters().size());
    }

    /// On a busy machine a controller may seem silent for a moment: the change is refused, and asked for again.
    private static void change(ServerProcesses servers, int through, String... arguments) {
        var command = new ArrayList<>(List.of("controller"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-b", servers.address(through)));
        eventually(() -> Command.run(command.toArray(String[]::new)), run -> run.exitCode() == 0);
    }
}
