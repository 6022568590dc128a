package io.weirlog.deploy.library;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Handlers throw, loops break, members come and go, and brokers restart. `members.py` makes the choices and the
/// assertions, and this class runs its brokers. `-Dweirlog.seed=N` selects another history.
@Tag("long")
@Tag("side-by-side")
@Timeout(900)
@Needs(Tool.PYTHON_GRPC)
class PythonMembersTest {
    private static final long STEP_SECONDS = 300;

    @Test
    void eachRecordIsHandledInOrder(@TempDir Path folder) throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, 3)) {
            servers.startAll();
            var command = "exec env PYTHONPATH=src /usr/bin/python3 tests/members.py %s %d"
                    .formatted(String.join(",", servers.addresses()), Long.getLong("weirlog.seed", 1));
            try (var program = Run.shell(command, Repository.ROOT.resolve("api/python"))) {
                serve(program, servers);
                program.success().forEach(System.out::println);
            }
        }
    }

    private static void serve(Run program, ServerProcesses servers) throws InterruptedException {
        for (var number = 1; ; number++) {
            var prefix = "request " + number + " ";
            var words =
                    program.line(line -> line.startsWith(prefix), STEP_SECONDS).split(" ", 4);
            if (words[2].equals("end")) {
                return;
            }
            var broker = Integer.parseInt(words[3]);
            switch (words[2]) {
                case "start" -> servers.start(broker, "broker.rack=rack-" + broker);
                case "kill" -> servers.run(broker).kill();
                case "stop" -> servers.run(broker).stop();
                default -> throw new IllegalArgumentException(words[2]);
            }
            System.out.println(String.join(" ", words) + " is done");
            program.send("done");
        }
    }
}
