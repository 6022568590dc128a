package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.KafkaRoundTrip;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import io.weirlog.fixture.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The nodes of the compose file in containers: Kafka's clients reach all of them from this machine and from another
/// container. Only the ports of this machine are others.
@Tag("long")
@Timeout(600)
@Needs(Tool.PODMAN)
class KafkaContainersTest {
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");

    @Test
    void clientsHereAndInContainersReachEachBroker(@TempDir Path folder) throws Exception {
        var compose = Documents.yaml(Repository.ROOT.resolve("deploy/compose/compose.yaml"));
        try (var podman = Podman.in(folder)) {
            podman.run("load", "--input", BuiltImage.get().archive.toString());
            podman.needsToRun(BuiltImage.NAME);
            podman.run("network", "create", podman.network);
            var published = FreePorts.next(NODES.size());
            for (int i = 0; i < NODES.size(); i++) {
                var name = NODES.get(i);
                var environment = ComposeTest.environment(
                        Documents.at(compose, "services." + name).getAsJsonObject());
                var port = published.get(i).toString();
                environment.put("WEIRLOG_KAFKA_EXTERNAL_ADVERTISED_PORT", port);
                List<String> command = new ArrayList<>(List.of("run", "--detach", "--name", name, "--hostname", name));
                command.addAll(List.of("--network", podman.network, "--read-only", "--tmpfs", "/tmp"));
                command.addAll(List.of("--publish", "127.0.0.1:" + port + ":9094"));
                environment.forEach((key, value) -> command.addAll(List.of("--env", key + "=" + value)));
                command.add(BuiltImage.NAME);
                podman.run(command.toArray(String[]::new));
            }
            for (var name : NODES) {
                podman.await(name + " is ready", () -> podman.succeeds("exec", name, "weirlog", "probe"));
            }
            var here = published.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
            assertEquals(KafkaRoundTrip.BY_ALL_THREE, KafkaRoundTrip.run(here, "from-here"));
            assertEquals(KafkaRoundTrip.BY_ALL_THREE, inContainer(podman, "node-1:9092,node-2:9092,node-3:9092"));
        }
    }

    private static String inContainer(Podman podman, String bootstrap) throws Exception {
        var classes = Path.of(KafkaRoundTrip.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return podman.run(
                        "run",
                        "--rm",
                        "--network",
                        podman.network,
                        "--volume",
                        classes + ":/classes:ro",
                        "--entrypoint",
                        "java",
                        BuiltImage.NAME,
                        "-cp",
                        "/opt/weirlog/lib/*:/classes",
                        KafkaRoundTrip.class.getName(),
                        bootstrap,
                        "from-a-container")
                .getLast();
    }
}
