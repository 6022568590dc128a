package io.weirlog.deploy.kafka;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Debian's kafka-python writes numbers and reads them in a group, while each node is killed in turn. Its producer is
/// not idempotent, so a number may be stored twice.
@Tag("side-by-side")
@Needs(Tool.KAFKA_PYTHON)
@Tag("long")
class KafkaPythonTest {
    private static final String TOPIC = "python";

    @TempDir
    private Path folder;

    @Test
    void nothingIsLost() throws Exception {
        try (var nodes = KafkaNodes.start(folder)) {
            var program = "/usr/bin/python3 kafka_python_lines.py " + nodes.bootstrap() + " " + TOPIC;
            try (var trip = RoundTrip.ofCommands(
                    nodes,
                    folder,
                    TOPIC,
                    redirected -> Programs.command(redirected, program + " write"),
                    redirected -> Programs.command(redirected, program + " read"))) {
                new NodeKills(nodes, trip::written).eachInTurn(trip::awaitProgress);
                System.out.println(trip.finishAtLeastOnce());
            }
        }
    }
}
