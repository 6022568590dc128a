package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.kafka.KafkaPort;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Three secured nodes that pass the production checklist, and a fourth for mistakes. The fourth has neither a vote nor
/// a replica, so it restarts quickly.
final class SoundCluster implements AutoCloseable {
    /// These checks measure the test's process, which other tests share.
    private static final Set<String> OF_THE_PROCESS = Set.of("heap", "open-files");

    final Path folder;
    final TlsScene tls;
    final TestCluster nodes;
    /// The certificate names only 127.0.0.1.
    private final TlsScene.Pair certificate;

    private final Path token;
    private Optional<TestNode> fourth = Optional.empty();

    SoundCluster(Path folder) throws IOException {
        this.folder = folder;
        tls = TlsScene.in(folder.resolve("tls"));
        certificate = tls.write("node", tls.authority().node("node", List.of("127.0.0.1"), TlsScene.valid()));
        Files.setPosixFilePermissions(certificate.key(), PosixFilePermissions.fromString("rw-------"));
        token = secret("token", NodeSetup.ADMIN_TOKEN, "rw-r-----");
        nodes = new TestCluster(folder, 3, 3, this::node);
        for (int id = 1; id <= 3; id++) {
            nodes.with(id, ControllerKeys.BROKER_RACK, "zone-" + id);
        }
    }

    void start() {
        nodes.startAll();
        await("the store is claimed", () -> run("archive list").code() == 0);
        run("topic create orders -r 3 -c min.insync.replicas=2 -c remote.storage.enable=true")
                .succeeded();
    }

    Path secret(String name, String text, String mode) throws IOException {
        var file = Files.writeString(folder.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    /// Returns the sound settings of a node that is on its own.
    NodeSetup node(Path data) {
        return NodeSetup.in(data)
                .with(tls.settings(certificate))
                .with(SecurityKeys.TLS_RELOAD_INTERVAL, "1h")
                .with(SecurityKeys.AUTH_MODE, "on")
                .with(SecurityKeys.AUTH_ADMIN_TOKEN_FILE, token.toString())
                .with(NodeKeys.KAFKA_PORT, "0")
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("archive").toString())
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "60000")
                .with(ControllerKeys.CONTROLLER_ELECTION_TIMEOUT_MS, "2000")
                .with(ControllerKeys.DISK_TIMEOUT_MS, "60000")
                .withSchemas()
                .serving(KafkaPort::new);
    }

    String quorum() {
        return nodes.config(1).cluster().controllers().stream()
                .map(one -> one.id() + "@" + one.host() + ":" + one.raftPort() + ":" + one.internalPort())
                .collect(Collectors.joining(","));
    }

    /// Starts the fourth node anew, with sound settings apart from this change.
    TestNode restartFourth(UnaryOperator<NodeSetup> change) throws NodeStartException {
        stopFourth();
        var sound = node(folder.resolve("node-4"))
                .with(NodeKeys.NODE_ID, "4")
                .with(NodeKeys.ROLES, "broker")
                .with(NodeKeys.INTERNAL_ADVERTISED_HOST, "127.0.0.1")
                .with(NodeKeys.CLUSTER_ID, nodes.node(1).node.clusterId())
                .with(ControllerKeys.CONTROLLER_QUORUM, quorum())
                .with(ControllerKeys.BROKER_RACK, "zone-1");
        fourth = Optional.of(change.apply(sound).start());
        return fourth.get();
    }

    void stopFourth() {
        fourth.ifPresent(TestNode::close);
        fourth = Optional.empty();
    }

    Console run(String line) {
        return run(line, nodes.node(1));
    }

    Console run(String line, TestNode node) {
        return Console.run(words(line, node));
    }

    Console runAtTerminal(String line) {
        return Console.runAtTerminal("", words(line, nodes.node(1)));
    }

    private String[] words(String line, TestNode node) {
        var connection = " -b " + node.clientAddress() + " --tls-ca " + tls.ca() + " --token-file " + token;
        return (line + connection).split(" ", -1);
    }

    /// Returns the texts of the health problems by kind, and of the failed production checks by name.
    Map<String, String> faults(String options) {
        var command = run("cluster health --production --output json" + options);
        var faults = new TreeMap<String, String>();
        if (command.out().isEmpty()) {
            return Map.of("error", command.err());
        }
        var json = JsonParser.parseString(command.out()).getAsJsonObject();
        for (var element : json.getAsJsonArray("problems")) {
            var problem = element.getAsJsonObject();
            faults.put(text(problem, "kind"), text(problem, "message") + " " + problem.get("details"));
        }
        for (var element : json.getAsJsonArray("production_checks")) {
            var check = element.getAsJsonObject();
            if (!text(check, "status").equals("pass")) {
                faults.put(
                        text(check, "name"),
                        text(check, "status") + ": " + text(check, "message") + " " + text(check, "remedy"));
            }
        }
        assertEquals(faults.isEmpty() ? 0 : 1, command.code(), command.out());
        faults.keySet().removeAll(OF_THE_PROCESS);
        return faults;
    }

    private static String text(JsonObject object, String field) {
        return object.get(field).getAsString();
    }

    @Override
    public void close() {
        stopFourth();
        nodes.close();
    }
}
