package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each broker is killed or stopped in turn, while `members.mjs` checks that Node's consumers skip no record. `-Dseed`
/// repeats the choices of a run, but not its timing.
@Tag("long")
@Tag("side-by-side")
@Timeout(600)
@Needs(Tool.NODE_LIBRARY)
class NodeMembersTest {
    private static final int NODES = 3;
    private static final String TOPIC = "members";
    private static final String PROGRESS = "progress ";
    private static final int RECORDS_BETWEEN = 200;

    @Test
    void eachRecordIsHandledInOrder(@TempDir Path folder) throws Exception {
        int seed = Integer.getInteger("seed", new SplittableRandom().nextInt(1_000_000));
        System.out.println("seed " + seed);
        try (var servers = ServerProcesses.onLoopback(folder, NODES);
                var client = servers.client()) {
            servers.startAll();
            client.admin().createTopic(new NewTopic(TOPIC, 6, NODES, Map.of("min.insync.replicas", "2")));
            var command = "exec node api/node/test/members.mjs %s %s %d"
                    .formatted(String.join(",", servers.addresses()), TOPIC, seed);
            try (var members = Run.shell(command, Repository.ROOT)) {
                awaitProgress(members);
                for (var turn = 0; turn < NODES; turn++) {
                    var victim = 1 + (seed + turn) % NODES;
                    stop(servers.run(victim), (seed + turn) % 2 == 0);
                    awaitProgress(members);
                    servers.start(victim, "broker.rack=rack-" + victim);
                    await("all replicas are in sync", () -> servers.areInSync(client, TOPIC));
                    awaitProgress(members);
                }
                var summary = members.input("").success().getLast();
                assertTrue(summary.startsWith("handled "), summary);
                System.out.println(summary);
            }
        }
    }

    private static void stop(Run server, boolean abruptly) throws InterruptedException {
        if (abruptly) {
            server.kill();
        } else {
            server.stop();
        }
    }

    private static void awaitProgress(Run members) throws InterruptedException {
        var before = members.lines().stream()
                .mapToLong(NodeMembersTest::progress)
                .max()
                .orElse(0);
        System.out.println(members.line(line -> progress(line) >= before + RECORDS_BETWEEN, 120));
    }

    private static long progress(String line) {
        return line.startsWith(PROGRESS) ? Long.parseLong(line.substring(PROGRESS.length())) : 0;
    }
}
