package io.weirlog.cli.change;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.cli.Console;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CheckChangeTest {
    private String address = "";

    private Console run(String line) {
        return Console.run((line + " -b " + address).split(" ", -1));
    }

    /// Repeats the command, because an election on a busy machine refuses any change for a moment.
    private void check(String options, int code, String text) {
        var results = new ArrayList<Console>();
        await(() -> text + " in " + results.getLast(), () -> {
            var result = run("cluster check-change " + options);
            results.add(result);
            return result.code() == code && (result.out() + result.err()).contains(text);
        });
    }

    @Test
    void comparesAChangeWithTheCluster(@TempDir Path folder) {
        try (var cluster = new TestCluster(folder, 4, 3).startAll()) {
            address = cluster.clientAddresses()[0];
            check("--brokers 1,2 --cordon", 1, "refused: node 3 is a voter");
            assertFalse(run("broker list").out().contains("cordoned"));
            check("--brokers 1,2,3 --cordon", 0, "broker 4 is cordoned");
            assertEquals(0, run("topic create t -p 4 -c min.insync.replicas=2").code());
            check(
                    "--brokers 1,2,3 --restart 3,2,1 --data-dirs 1 --wait 1m -o json",
                    0,
                    "\"refusals\":[],\"warnings\":[]");
            check("--brokers 1,2", 1, "broker 3 keeps 4 replicas");
            check("--data-dirs 0", 1, "data directories");
            check("--to-version 0.3.0", 1, "feature level");
            check("--restart 1,,2", 2, "not a list");
            var config = cluster.config(1).settings().stream()
                    .filter(one -> Set.of("node.id", "cluster.id", "controller.quorum", "raft.port", "internal.port")
                            .contains(one.key()))
                    .map(one -> "-c " + one.key() + "=" + one.value())
                    .collect(Collectors.joining(" "));
            check(config, 0, "accepted");
            check("-c cluster.id=other", 1, "set cluster.id back");
            check("-c topic.defaults.retention.msec=1 --force", 1, "retention.msec");

            cluster.stop(3);
            check("--restart 1,2,3", 1, "quorum, t-0");
            check("--restart 1,2,3", 1, "refused: node 1 cannot stop while node 3");
            check("--restart 1,2,3 --force", 0, "warning: node 1 cannot stop");
            check("--restart 3,2,1", 0, "accepted");
            cluster.start(3);
            check("--restart 1,2,3 --wait 1m", 0, "accepted");
        }
        check("--restart 1", 3, "cannot be asked");
        check("--force", 0, "cannot be asked");
    }
}
