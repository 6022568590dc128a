package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Networks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The nodes are processes, because the heap and the limit of open files belong to a process.
@Tag("long")
@Timeout(900)
class ProductionChecklistTest {
    private static final String CHECK = "cluster health --production";
    private static final String ALL = "voters racks replicas min.insync.replicas logins tls heap open-files backup";
    private static final String TOKEN = "the-token-of-the-checklists-admin";
    private static final String PASSWORD = "correct-horse";
    private static final String ENOUGH_HEAP = "WEIRLOG_JAVA_OPTS=-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final String network = "127.75." + Networks.claim();
    private String connection = "-b " + host(1) + ":7171";

    @TempDir
    private Path folder;

    @Test
    void aSmallNodeWithTheDefaultsFailsTheChecksOfItsDefaults() throws Exception {
        var fewFiles = List.of("sh", "-c", "ulimit -n 4000 && exec \"$@\"", "sh");
        try (var servers = new ServerProcesses(folder, 1, this::host, _ -> fewFiles, List.of())) {
            servers.startAll();
            assertEquals("min.insync.replicas", unmet().get("unknown"), "no topic shows it");
            run("topic create orders").success();
            assertEquals(Map.of("fail", ALL), unmet());
            var text = run(CHECK).output();
            assertTrue(text.contains("three replicas: orders.\n         Add brokers."), text);
            assertTrue(text.endsWith("\nnot ready for production\n"), text);
            assertEquals(List.of("healthy"), run("cluster health").success());
        }
    }

    @Test
    void aPreparedClusterPassesOnlyWhileAllFactsAreKnown() throws Exception {
        var tls = folder.resolve("tls");
        Command.run("tls", "init", tls.toString(), "--node", host(1), "--node", host(2), "--node", host(3))
                .success();
        var settings = List.of(
                "tls.mode=on",
                "tls.ca=" + tls.resolve("ca.crt"),
                "http.tls=true",
                "auth.mode=on",
                "auth.admin.token.file=" + Files.writeString(folder.resolve("token"), TOKEN),
                "archive.url=" + folder.resolve("archive"),
                "broker.session.timeout.ms=60000",
                "controller.election.timeout.ms=2000",
                "disk.timeout.ms=60000");
        var anonymous = connection + " --tls-ca " + tls.resolve("ca.crt");
        var admin = anonymous + " --token " + TOKEN;
        connection = admin;
        try (var servers = new ServerProcesses(folder, 3, this::host, this::preparedNode, settings)) {
            servers.startAll();
            await("the store is claimed", () -> run("archive list").exitCode() == 0);
            run("topic create orders -p 3 -r 3 -c min.insync.replicas=2 -c remote.storage.enable=true")
                    .success();
            await(() -> run(CHECK).output(), () -> run(CHECK).exitCode() == 0);
            assertEquals(Map.of(), unmet());
            assertEquals("ready for production", run(CHECK).success().getLast());

            run("topic alter orders -c min.insync.replicas=3").success();
            awaitUnmet(Map.of("fail", "min.insync.replicas"));

            var password = Files.writeString(folder.resolve("password"), PASSWORD);
            run("user add ann --password-file " + password).success();
            run("acl add ann --operation describe:cluster").success();
            connection = anonymous + " --login ann --login-password-file " + password;
            awaitUnmet(Map.of("unknown", "racks replicas min.insync.replicas logins tls backup settings secrets"));
            assertFalse(run(CHECK).output().contains("orders"));

            connection = admin;
            run("topic alter orders -c min.insync.replicas=2").success();
            servers.run(3).killWithChildren();
            awaitUnmet(Map.of("unknown", "voters logins tls heap open-files backup settings secrets addresses"));
        }
    }

    private List<String> preparedNode(int id) {
        return List.of(
                "env",
                ENOUGH_HEAP,
                "WEIRLOG_BROKER_RACK=zone-" + id,
                "WEIRLOG_TLS_CERTIFICATE=" + folder.resolve("tls/" + host(id) + ".crt"),
                "WEIRLOG_TLS_KEY=" + folder.resolve("tls/" + host(id) + ".key"));
    }

    private void awaitUnmet(Map<String, String> expected) {
        await(() -> expected + " in\n" + run(CHECK).output(), () -> unmet().equals(expected));
    }

    /// Returns the names of the checks that do not pass, by status.
    private Map<String, String> unmet() {
        var command = run(CHECK + " --output json");
        assertTrue(command.output().startsWith("{"), command.output());
        var json = JsonParser.parseString(command.output()).getAsJsonObject();
        var names = new TreeMap<String, String>();
        for (var element : json.getAsJsonArray("production_checks")) {
            var check = element.getAsJsonObject();
            var status = check.get("status").getAsString();
            assertEquals(
                    status.equals("pass"), check.get("remedy").getAsString().isEmpty(), check::toString);
            names.merge(status, check.get("name").getAsString(), (one, other) -> one + " " + other);
        }
        names.remove("pass");
        boolean ready = names.isEmpty() && json.get("healthy").getAsBoolean();
        assertEquals(ready, json.get("production_ready").getAsBoolean());
        assertEquals(ready ? 0 : 1, command.exitCode());
        return names;
    }

    private Command run(String line) {
        return Command.run((line + " " + connection).split(" "));
    }

    private String host(int id) {
        return network + "." + id;
    }
}
