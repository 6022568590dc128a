package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Networks;
import io.weirlog.fixture.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node without `controller.quorum` grows to three as docs/guides/scaling.md says, and then each node restarts. The
/// nodes listen on addresses of their own, so `localhost` leads to none of them.
@Timeout(1_500)
@Tag("long")
@Tag("side-by-side")
class GrownClusterTest {
    private final String network = "127.71." + Networks.claim() + ".";
    private final int raftPort = FreePorts.next();
    private final List<String> written = new ArrayList<>();

    @AutoClose
    private final ServerProcesses servers;

    GrownClusterTest(@TempDir Path folder) {
        var settings = List.of("http.port=off", "raft.port=" + raftPort, "shutdown.grace=2s");
        servers = new ServerProcesses(folder, 3, id -> network + id, _ -> List.of(), settings);
    }

    @Test
    void survivesARestartOfEachNode() throws Exception {
        grow();
        awaitAddressOfFirst();

        restartEach();
    }

    private void grow() throws InterruptedException {
        servers.launchKnowing(1).awaitReady();
        command("", "topic", "create", "orders", "-p", "1").success();
        write();
        command("", "consume", "orders", "--group", "billing", "--max-records", "1")
                .success();
        restart(1);
        servers.startEach(servers::launch, 2, 3);
        command("", "topic", "alter", "--all", "-r", "3", "--yes").success();
        awaitHealthy();
    }

    /// Each node must be back in the quorum and in sync before the next one stops, or the write fails.
    private void restartEach() throws InterruptedException {
        for (int id = 1; id <= 3; id++) {
            servers.run(id).stop();
            command("", "topic", "create", "during-" + written.size(), "-r", "2")
                    .success();
            write();
            servers.start(id);
            awaitHealthy();
        }
        var count = Integer.toString(written.size());
        assertEquals(
                written,
                command("", "consume", "orders", "--max-records", count).success());
    }

    private void restart(int id) throws InterruptedException {
        servers.run(id).stop();
        servers.start(id);
    }

    private void write() {
        written.add("record " + written.size());
        command(written.getLast() + "\n", "produce", "orders").success();
    }

    /// Replicas count as flapping for ten minutes if their broker restarts several times.
    private void awaitHealthy() {
        try (var client = servers.client()) {
            eventually(
                    () -> client.admin().checkHealth(),
                    problems -> problems.stream().allMatch(one -> one.kind().equals("FLAPPING_REPLICAS")));
            assertTrue(servers.areInSync(client, "orders", "__offsets"));
        }
        assertEquals(List.of(1, 2, 3), servers.voters());
    }

    private void awaitAddressOfFirst() {
        try (var client = servers.client()) {
            eventually(
                    () -> client.controllers()
                            .describe()
                            .controllers()
                            .getFirst()
                            .address(),
                    (servers.host(1) + ":" + raftPort)::equals);
        }
    }

    private Command command(String input, String... words) {
        var brokers = Stream.of("-b", String.join(",", servers.addresses()));
        return Command.runWithInput(
                input, Stream.concat(Stream.of(words), brokers).toArray(String[]::new));
    }
}
