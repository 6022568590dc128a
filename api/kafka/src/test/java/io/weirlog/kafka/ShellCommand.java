package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.server.fixture.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.Exit;

/// Runs in this process what one of Kafka's shell scripts runs.
final class ShellCommand {
    private ShellCommand() {}

    @FunctionalInterface
    interface Main {
        void run(String... args) throws Exception;
    }

    private static final class Exited extends Error {
        private static final long serialVersionUID = 1;
    }

    /// What the command prints, and its exit status if that is not 0.
    static String run(TestNode node, Main command, String... args) throws Exception {
        var all = Stream.concat(
                        Stream.of("--bootstrap-server", KafkaSide.of(node).address()), Stream.of(args))
                .toArray(String[]::new);
        var printed = new ByteArrayOutputStream();
        var out = System.out;
        // Some commands catch what is thrown here, and exit once more.
        var statuses = new ArrayList<Integer>();
        Exit.setExitProcedure((status, _) -> {
            statuses.add(status);
            throw new Exited();
        });
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            command.run(all);
        } catch (Exited e) {
            if (statuses.getFirst() != 0) {
                return printed.toString(UTF_8) + "exit " + statuses.getFirst();
            }
        } finally {
            System.setOut(out);
            Exit.resetExitProcedure();
        }
        return printed.toString(UTF_8);
    }
}
