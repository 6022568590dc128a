package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.weirlog.deploy.DevNode;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.ConfigOrigin;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.config.Role;
import io.weirlog.server.config.TlsMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the pods of the chart run: each becomes the node that it should be, and leaves as it should.
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts of pods are for Linux")
class ChartPodsTest {
    @TempDir
    private Path folder;

    /// Runs a script of the chart as a pod would.
    ///
    /// @param weirlog what the command does instead
    private List<String> run(String script, Map<String, String> environment, String weirlog)
            throws IOException, InterruptedException {
        try (var run = start(script, environment, weirlog)) {
            return run.success();
        }
    }

    private Run start(String script, Map<String, String> environment, String weirlog) throws IOException {
        var bin = Files.createDirectories(folder.resolve("bin"));
        var command = Files.writeString(bin.resolve("weirlog"), "#!/bin/sh\n" + weirlog + "\n");
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
        var file = Files.writeString(folder.resolve("script.sh"), script);
        var builder = new ProcessBuilder("sh", file.toString());
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().put("PATH", bin + ":/usr/bin:/bin");
        builder.environment().put("CALLS", folder.resolve("calls").toString());
        return Run.of(builder);
    }

    /// The configuration that a pod's node ends up with, as the node itself reads it.
    private NodeConfig config(Chart chart, JsonObject statefulSet, int number, String zone) throws Exception {
        var environment = Chart.environment(statefulSet, number, zone);
        var lines = run(chart.file("start.sh"), environment, "echo \"arguments=$*\"; env");
        assertEquals("arguments=server --config /etc/weirlog/weirlog.yaml", lines.getFirst());
        var seen = new TreeMap<String, String>();
        for (var line : lines.subList(1, lines.size())) {
            var equals = line.indexOf('=');
            seen.put(line.substring(0, equals), line.substring(equals + 1));
        }
        var file = Files.writeString(folder.resolve("weirlog.yaml"), chart.file("weirlog.yaml"));
        return Settings.valid(Optional.of(file), seen);
    }

    /// All nodes of a StatefulSet agree on the quorum, and are reached by the names that Kubernetes gives them.
    private Set<Integer> assertOneCluster(Chart chart, JsonObject statefulSet, Set<List<NodeConfig.Controller>> quorums)
            throws Exception {
        var ids = new HashSet<Integer>();
        var name = Documents.string(statefulSet, "metadata.name");
        for (int number = 0; number < Documents.at(statefulSet, "spec.replicas").getAsInt(); number++) {
            var config = config(chart, statefulSet, number, "zone-" + number % 2);
            var host = name + "-" + number + "." + Documents.string(statefulSet, "spec.serviceName") + "."
                    + Chart.NAMESPACE + ".svc.cluster.local";
            assertEquals(Optional.of(host), config.network().advertisedHost());
            assertEquals(Optional.of(host), config.cluster().internalAdvertisedHost());
            assertEquals(Optional.of("zone-" + number % 2), config.cluster().rack());
            assertEquals(Optional.of(Chart.NAMESPACE + "-" + Chart.RELEASE), config.clusterId());
            var voter = config.cluster().controller(config.nodeId());
            assertEquals(config.is(Role.CONTROLLER), voter.isPresent(), host);
            voter.ifPresent(own -> assertEquals(host, own.host()));
            assertTrue(ids.add(config.nodeId().value()), host);
            quorums.add(config.cluster().controllers());
        }
        return ids;
    }

    @Test
    void brokersThatAreControllersToo() throws Exception {
        var chart = Chart.render("replicas=5");
        var quorums = new HashSet<List<NodeConfig.Controller>>();
        assertEquals(Set.of(0, 1, 2, 3, 4), assertOneCluster(chart, brokers(chart), quorums));
        assertEquals(1, quorums.size());
        assertEquals(3, quorums.iterator().next().size());
        assertEquals(Set.of(Role.BROKER), config(chart, brokers(chart), 4, "").roles());
        assertEquals(
                Optional.empty(), config(chart, brokers(chart), 4, "").cluster().rack());
    }

    /// The defaults of topics, queues and the trash are the node's own, because the chart sets none.
    @ParameterizedTest
    @CsvSource({"replicas=3, ON", "clusterDefaults=safe, ON", "auth.mode=observe, OBSERVE", "auth.enabled=false, OFF"})
    void everyNodeHasAChoiceAboutLoginsAndNoOtherDefaults(String value, AuthMode mode) throws Exception {
        var chart = Chart.render(value, "controllers.separate=true");
        for (var pods : chart.all("StatefulSet")) {
            var config = config(chart, pods, 0, "");
            assertEquals(mode, config.network().auth().mode());
            assertEquals("0.0.0.0", config.network().clientHost());
            assertEquals(
                    List.of(),
                    config.settings().stream()
                            .filter(one -> !(one.origin() instanceof ConfigOrigin.Default))
                            .map(ConfigResult.Setting::key)
                            .filter(key -> !key.matches("auth\\..*|.*\\.(id|port|host|dir|quorum)|roles"))
                            .toList());
        }
    }

    @Test
    void controllersOfTheirOwn() throws Exception {
        var chart = Chart.render("replicas=2", "controllers.separate=true");
        var quorums = new HashSet<List<NodeConfig.Controller>>();
        assertEquals(Set.of(0, 1), assertOneCluster(chart, brokers(chart), quorums));
        var controllers = chart.get("StatefulSet", "weirlog-controller");
        assertEquals(Set.of(1000, 1001, 1002), assertOneCluster(chart, controllers, quorums));
        assertEquals(1, quorums.size());
        assertEquals(Set.of(Role.BROKER), config(chart, brokers(chart), 0, "").roles());
        assertEquals(Set.of(Role.CONTROLLER), config(chart, controllers, 0, "").roles());
    }

    @Test
    void theConfigurationReachesTheNode() throws Exception {
        var chart = Chart.render(
                "config.topic\\.defaults\\.retention\\.ms=86400000",
                "config.shutdown\\.grace=20s",
                "config.log\\.sync\\.shared\\.enable=false",
                "listeners.raft.port=9000",
                "clusterId=mine");
        var config = config(chart, brokers(chart), 1, "");
        assertEquals(Map.of("retention.ms", "86400000"), config.newTopics().configs());
        assertEquals(20, config.shutdownGrace().toSeconds());
        assertEquals(9000, config.network().raftPort());
        assertTrue(config.cluster().controllers().stream().allMatch(one -> one.raftPort() == 9000));
        assertEquals(Optional.of("mine"), config.clusterId());
        assertEquals(Path.of("/var/lib/weirlog"), config.dataDir());
    }

    @Test
    void oneValueLetsServiceAccountsLogIn() throws Exception {
        var chart = Chart.render("auth.serviceAccountIssuer=https://issuer.example.org");
        var provider =
                config(chart, brokers(chart), 0, "").network().auth().oidc().getFirst();
        assertEquals("https://issuer.example.org", provider.issuer());
        assertEquals("k8s:", provider.user().prefix());
        var mounts =
                Documents.matches("\"mountPath\":\"([^\"]+)", brokers(chart).toString());
        for (var file : List.of(provider.keys().authority(), provider.keys().tokenFile())) {
            assertTrue(mounts.contains(String.valueOf(file.orElseThrow().getParent())), mounts::toString);
        }
    }

    /// Each call gets the next answer: an exit code of `apply`, or the brokers that are in (`+`) or out of service
    /// (`-`).
    @ParameterizedTest
    @CsvSource({"+ ++ ++- 1 0, 0", "+++ 2 +++, 2", "+++ 2 ++- 2 +-+ 0, 0"})
    void theDeclarationWaitsForTheBrokers(String answers, int exitCode) throws Exception {
        var weirlog = """
            echo "$1" >>"$CALLS"
            answer=$(echo "$ANSWERS" | cut -d ' ' -f "$(wc -l <"$CALLS")")
            [ "$1" = broker ] || exit "$answer"
            echo "BROKER$answer" | sed 's/-/\\n1 out of service/g; s/+/\\n0 in service/g'
            """;
        var script = "sleep() { :; }\n" + Documents.text(Chart.FOLDER.resolve("files/apply.sh"));
        try (var run = start(script, Map.of("BROKERS", "3", "ANSWERS", answers), weirlog)) {
            assertEquals(exitCode, run.exitCode(), run::output);
        }
        assertEquals(
                answers.replaceAll("\\d", "apply").replaceAll("[+-]+", "broker"),
                String.join(" ", Files.readAllLines(folder.resolve("calls"))));
    }

    @Test
    void onlyTheNodeGetsItsJvmOptions() throws Exception {
        var chart = Chart.render("controllers.separate=true", "javaOpts=-Xmx1g", "controllers.javaOpts=-Xmx99m");
        for (var set :
                Map.of("weirlog", "-Xmx1g", "weirlog-controller", "-Xmx99m").entrySet()) {
            var environment = Chart.environment(chart.get("StatefulSet", set.getKey()), 0, "");
            assertEquals("", environment.getOrDefault("WEIRLOG_JAVA_OPTS", ""));
            assertEquals(List.of(set.getValue()), run(chart.file("start.sh"), environment, "echo $WEIRLOG_JAVA_OPTS"));
        }
    }

    @Test
    void aNodeHasItsCertificateInEachModeOfTls() throws Exception {
        for (var mode : List.of(TlsMode.ALLOW, TlsMode.ON)) {
            var chart = Chart.render(
                    "tls.enabled=true",
                    "tls.mode=" + mode.value(),
                    "tls.http=true",
                    "metrics.plaintext=true",
                    "tls.existingSecret=mine",
                    "auth.enabled=true");
            var network = config(chart, brokers(chart), 0, "").network();
            assertEquals(mode, network.tlsMode());
            assertEquals(
                    Path.of("/etc/weirlog-tls/ca.crt"),
                    network.tls().orElseThrow().files().authorities());
            assertTrue(network.http().tls());
            assertTrue(network.http().plaintextMetrics());
            assertTrue(network.http().metricsTokenFile().isPresent());
        }
    }

    /// Kafka's clients outside are sent to where the broker's own Service listens.
    @Test
    void eachBrokerHasAnAddressOfItsOwnForKafkasClients() throws Exception {
        var chart = Chart.render(
                "kafka.enabled=true",
                "kafka.port=9192",
                "kafka.external.enabled=true",
                "kafka.external.host=kafka-{broker}.example.org");
        var listeners = ListenerConfig.of(config(chart, brokers(chart), 2, ""));
        var inside = listeners.getFirst().address();
        assertEquals(9192, inside.port());
        assertEquals(Optional.empty(), inside.advertisedHost(), "inside, the name of the pod does");
        assertEquals(
                outside("kafka-2.example.org", OptionalInt.empty()),
                listeners.getLast().address());

        var nodePorts = List.of("kafka.enabled=true", "kafka.external.enabled=true", "kafka.external.type=NodePort");
        assertEquals(outside(Chart.MACHINE, OptionalInt.of(30_094)), external(nodePorts, 2));
        var oneName = new ArrayList<>(nodePorts);
        oneName.add("kafka.external.host=log.example.org");
        assertEquals(outside("log.example.org", OptionalInt.of(30_093)), external(oneName, 1));
    }

    private static ListenerConfig.Address outside(String advertisedHost, OptionalInt advertisedPort) {
        return new ListenerConfig.Address("0.0.0.0", 9094, Optional.of(advertisedHost), advertisedPort);
    }

    private ListenerConfig.Address external(List<String> values, int number) throws Exception {
        var chart = Chart.render(values.toArray(String[]::new));
        return ListenerConfig.of(config(chart, brokers(chart), number, ""))
                .getLast()
                .address();
    }

    @Test
    void theKafkaPortsCanHavePlainTextInsideAndLoginsOutside() throws Exception {
        var chart = Chart.render(
                "tls.enabled=true",
                "tls.existingSecret=mine",
                "auth.enabled=true",
                "kafka.enabled=true",
                "kafka.external.enabled=true",
                "kafka.external.host=kafka-{broker}.example.org",
                "config.kafka\\.listeners\\.default\\.tls\\.mode=off",
                "config.kafka\\.listeners\\.default\\.user=inside",
                "config.kafka\\.listeners\\.external\\.mechanisms=SCRAM-SHA-512");
        var listeners = ListenerConfig.of(config(chart, brokers(chart), 0, ""));
        assertEquals(
                List.of(TlsMode.OFF, TlsMode.ON),
                listeners.stream().map(ListenerConfig::tlsMode).toList());
        assertEquals(
                List.of(
                        new ListenerConfig.Logins.AsUser("inside"),
                        new ListenerConfig.Logins.Required(List.of("SCRAM-SHA-512"), Optional.empty())),
                listeners.stream().map(ListenerConfig::logins).toList());
    }

    @Test
    void theTimeForAStopIsLongerThanThatOfTheNode() {
        var set = brokers(Chart.render());
        var environment = Chart.environment(set, 0, "");
        int drain = Integer.parseInt(environment.getOrDefault("DRAIN_WAIT_SECONDS", ""))
                + Integer.parseInt(environment.getOrDefault("DRAIN_TIMEOUT_SECONDS", ""));
        int grace = Settings.seconds(Settings.byDefault(RequestKeys.SHUTDOWN_GRACE));
        assertTrue(Documents.at(Chart.pod(set), "terminationGracePeriodSeconds").getAsInt() > drain + 2 * grace);
    }

    private static JsonObject brokers(Chart chart) {
        return chart.get("StatefulSet", "weirlog");
    }

    /// @param weirlog what the command does, besides answering
    private List<String> drain(Map<String, String> more, String canStop, String weirlog) throws Exception {
        Files.deleteIfExists(folder.resolve("calls"));
        var chart = Chart.render();
        var environment = new TreeMap<>(Chart.environment(brokers(chart), 2, ""));
        environment.putAll(more);
        run(
                chart.file("drain.sh"),
                environment,
                "echo \"$*\" >>\"$CALLS\"; " + weirlog + "; echo '{\"broker_id\":2,\"can_stop\":" + canStop
                        + ",\"unavailable\":[]}'");
        return Files.readAllLines(folder.resolve("calls"));
    }

    @Test
    void aBrokerDrainsBeforeItStops() throws Exception {
        assertEquals(
                List.of("broker describe 2 -o json", "broker drain 2 --timeout 60s"), drain(Map.of(), "true", ":"));
    }

    @Test
    @Tag("long")
    void aBrokerThatTheOthersCannotDoWithoutWaitsButNotForEver() throws Exception {
        var calls = drain(Map.of("DRAIN_WAIT_SECONDS", "6"), "false", ":");
        assertEquals(
                List.of("broker describe 2 -o json", "broker describe 2 -o json", "broker drain 2 --timeout 60s"),
                calls);
        assertEquals(
                "0",
                Chart.environment(brokers(Chart.render("replicas=1", "controllers.replicas=1")), 0, "")
                        .get("DRAIN_WAIT_SECONDS"));
    }

    /// Kubernetes kills what takes longer than it was told.
    @Test
    @Tag("long")
    void aCommandThatHangsCountsTowardsTheWait() throws Exception {
        var calls = drain(Map.of("DRAIN_WAIT_SECONDS", "4"), "false", "case $2 in describe) sleep 2 ;; esac");
        assertEquals(List.of("broker describe 2 -o json", "broker drain 2 --timeout 60s"), calls);
    }

    @Test
    void severalVolumesShareTheBrokersPartitions() throws Exception {
        var chart = Chart.render("persistence.volumes=3", "controllers.separate=true");
        var folders = config(chart, brokers(chart), 0, "").logs().directories();
        var mounted = Documents.objects(Chart.container(brokers(chart)), "volumeMounts").stream()
                .filter(mount -> Documents.string(mount, "name").startsWith("data"))
                .map(mount -> Path.of(Documents.string(mount, "mountPath")))
                .toList();
        assertEquals(3, folders.size());
        assertEquals(mounted, folders);
        var controllers = chart.get("StatefulSet", "weirlog-controller");
        assertEquals(
                1, Documents.objects(controllers, "spec.volumeClaimTemplates").size());
    }

    /// What `helm test` runs, with a real node.
    @Test
    @Tag("long")
    void theTestWritesAndReads() throws Exception {
        var chart = Chart.render();
        var command = Documents.strings(Chart.container(chart.get("Pod", "weirlog-test")), "command");
        assertEquals(List.of("sh", "-c"), command.subList(0, 2));
        try (var node = DevNode.start(folder.resolve("data"))) {
            var weirlog = "WEIRLOG_TRAIN=off WEIRLOG_HOME='" + Repository.ROOT.resolve("deploy/target/weirlog")
                    + "' exec '" + Repository.ROOT.resolve("weirlog") + "' \"$@\"";
            var environment = Map.of(
                    "TOPIC",
                    "helm-test",
                    "RECORDS",
                    "1000",
                    "READ_SECONDS",
                    "2",
                    "WEIRLOG_BOOTSTRAP_SERVER",
                    node.address,
                    "TMPDIR",
                    folder.toString(),
                    "HOME",
                    folder.toString());
            // Again within the hour for which the topic keeps what the first one has written.
            for (int i = 0; i < 2; i++) {
                var lines = run(command.getLast(), environment, weirlog);
                assertTrue(lines.contains("1000 records written, 1000 of them read back"), lines::toString);
            }
        }
    }
}
