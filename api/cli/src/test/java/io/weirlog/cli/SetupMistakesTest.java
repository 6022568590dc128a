package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.fixture.FreePorts;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.NodeSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Makes the usual mistakes of a setup, one at a time. Each must be named with its remedy: by a node that does not
/// start, or by `cluster health --production`, which then fails.
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@Tag("slow")
@Timeout(90)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SetupMistakesTest {
    /// Nothing listens at this loopback address, so it stands for a mistyped name without a look-up.
    private static final String NOWHERE = "127.0.0.9";

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private static SoundCluster cluster;

    @TempDir
    private Path data;

    @BeforeAll
    static void theSoundClusterPasses(@TempDir Path folder) throws Exception {
        cluster = new SoundCluster(folder);
        cluster.start();
        cluster.restartFourth(UnaryOperator.identity());
        awaitFaults(Set.of());
        await(
                "the cluster is healthy",
                () -> cluster.run("cluster health").out().equals("healthy\n"));
        assertSays(() -> cluster.run("cluster health --production").out(), "reaches 12 advertised addresses.");
    }

    // A node refuses these mistakes at its start.

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            broker.rak=a                  | there is no such key               | did you mean broker.rack?
            log.dirs=/var/lib/kafka       | no such key, except in Kafka       | data.dir
            tls.mode=on                   | is missing, but tls.mode is on     | weirlog tls init
            roles=broker                  | controller.quorum                  | without the role controller needs it
            """)
    void aWrongKey(String setting, String mistake, String remedy) {
        var server = Console.run("server", "--print-config", "-c", setting);
        assertEquals(2, server.code());
        assertSays(server::err, mistake, remedy);
    }

    @Test
    void aForgottenClusterId() {
        var member = cluster.node(data)
                .with(NodeKeys.NODE_ID, "5")
                .with(NodeKeys.ROLES, "broker")
                .with(ControllerKeys.CONTROLLER_QUORUM, cluster.quorum());
        assertRefused(member, "needs cluster.id", "the same on all of them");
    }

    @Test
    void aPortThatIsInUse() {
        var port = Integer.toString(cluster.nodes.node(1).clientPort());
        assertRefused(cluster.node(data).with(NodeKeys.SCHEMAS_PORT, port), port, "Give another with schemas.port");
    }

    @Test
    void anExpiredCertificate() throws IOException {
        var expired = cluster.tls.settings(cluster.tls.node("expired", TlsScene.over()));
        assertRefused(cluster.node(data).with(expired), "expired.crt: the certificate expired at", "renew it");
    }

    @Test
    void theKeyOfAnotherCertificate() throws IOException {
        var key = cluster.tls.node("other", TlsScene.valid()).key().toString();
        assertRefused(cluster.node(data).with(SecurityKeys.TLS_KEY, key), key + " does not belong", "give the pair");
    }

    @Test
    void aPasswordAsTheAdminToken() throws IOException {
        var file = cluster.secret("short", "secret", "rw-------").toString();
        assertRefused(
                cluster.node(data).with(SecurityKeys.AUTH_ADMIN_TOKEN_FILE, file),
                "is shorter than 32 characters",
                "openssl rand -hex 32");
    }

    @Test
    void aCopiedNodeId() throws Exception {
        var fourth = cluster.restartFourth(UnaryOperator.identity());
        var copy = cluster.node(data)
                .with(NodeKeys.NODE_ID, "4")
                .with(NodeKeys.ROLES, "broker")
                .with(NodeKeys.CLUSTER_ID, fourth.node.clusterId())
                .with(ControllerKeys.CONTROLLER_QUORUM, cluster.quorum())
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "500");
        assertRefused(copy, "the cluster refuses this broker", "give this node its own node.id");
    }

    @Test
    void theBundleOfAnotherNode() {
        var bundles = initBundles();
        var home = data.resolve("home").toString();
        assertEquals(
                0,
                Console.run("cluster", "unpack", bundles + "/127.0.0.1.bundle", "--to", home)
                        .code());
        assertFailsWith(
                Console.run("cluster", "unpack", bundles + "/127.0.0.2.bundle", "--to", home),
                "the bundle is for node 2",
                "take this node's bundle");
    }

    @Test
    void aFolderOfBundlesWithoutItsAuthority() throws IOException {
        var bundles = initBundles();
        Files.delete(bundles.resolve("ca.key"));
        assertFailsWith(
                Console.run("cluster", "init", "--out", bundles.toString(), "127.0.0.4=a"),
                "ca.key is missing",
                "restore it from your backup");
    }

    private Path initBundles() {
        var folder = data.resolve("bundles");
        Console.run("cluster", "init", "--out", folder.toString(), "127.0.0.1=a", "127.0.0.2=b", "127.0.0.3=c")
                .succeeded();
        return folder;
    }

    // Only clients meet these mistakes, so the command must connect as they do.

    @Test
    void aMistypedAdvertisedHost() throws Exception {
        var node = cluster.restartFourth(with(NodeKeys.CLIENT_ADVERTISED_HOST, NOWHERE));
        assertFails(
                "addresses",
                "Broker 4 advertises " + node.clientAddress() + " for gRPC: Connection refused.",
                "for Kafka: Connection refused.",
                "for the schema registry: Connection refused.",
                "Correct client.advertised.host",
                "load balancer, give them and this command --bootstrap-only");
        // Behind a load balancer this setup is sound, and scripts run the plain command from anywhere.
        await(() -> cluster.faults(" --bootstrap-only").isEmpty());
        await(() -> cluster.run("cluster health").code() == 0);
        assertSays(
                () -> cluster.runAtTerminal("cluster health").err(),
                "Broker 4 advertises " + node.clientAddress() + " for gRPC: Connection refused.",
                "Correct client.advertised.host");
    }

    @Test
    void aHostThatTheCertificateLacks() throws Exception {
        cluster.restartFourth(with(NodeKeys.CLIENT_ADVERTISED_HOST, "localhost"));
        var error = ": the certificate of CN=node is for the hosts [127.0.0.1] and not for localhost.";
        assertFails(
                "addresses",
                "for gRPC" + error,
                "for Kafka" + error,
                "for the schema registry" + error,
                "a valid certificate for that host, or correct client.advertised.host");
    }

    @Test
    void anAdvertisedHostThatIsCopiedFromAnotherNode() throws Exception {
        var first = cluster.nodes.node(1);
        var kafka = first.node.address(ListenerNames.KAFKA).orElseThrow();
        cluster.restartFourth(setup -> setup.with(NodeKeys.CLIENT_HOST, "127.0.0.4")
                .with(NodeKeys.INTERNAL_HOST, "127.0.0.1")
                .with(NodeKeys.CLIENT_ADVERTISED_HOST, "127.0.0.1")
                .with(NodeKeys.CLIENT_PORT, Integer.toString(first.clientPort()))
                .with(NodeKeys.KAFKA_PORT, kafka.substring(kafka.indexOf(':') + 1)));
        assertFails(
                "addresses",
                "Broker 4 advertises " + first.clientAddress() + " for gRPC: broker 1 answers there.",
                "Broker 4 advertises " + kafka + " for Kafka: so does broker 1.",
                "Set client.advertised.host to the broker's own name");
    }

    @Test
    void theGrpcPortAdvertisedToKafkaClients() throws Exception {
        var port = Integer.toString(FreePorts.next());
        cluster.restartFourth(
                setup -> setup.with(NodeKeys.CLIENT_PORT, port).with(NodeKeys.KAFKA_ADVERTISED_PORT, port));
        assertFails("addresses", "127.0.0.1:" + port + " for Kafka: ", "Correct kafka.advertised.host and the port");
    }

    // The nodes must agree in these settings.

    @Test
    void aForgottenKafkaPort() throws Exception {
        cluster.restartFourth(with(NodeKeys.KAFKA_PORT, "off"));
        assertFails("settings", "It has no kafka.port, unlike brokers 1, 2, 3", "Set kafka.port on broker 4");
    }

    @Test
    void aTopicDefaultOnOneNode() throws Exception {
        cluster.restartFourth(setup -> setup.withVariable("WEIRLOG_TOPIC_DEFAULTS_RETENTION_MS", "1d"));
        var mistake = "differ in topic.defaults.retention.ms: 604800000 on nodes 1, 2, 3; 86400000 on node 4.";
        assertFails("settings", mistake, "Run `weirlog config set topic.defaults.retention.ms=VALUE`");
        assertNotice(mistake);
    }

    @Test
    void anAdminTokenThatEachNodeHasMadeItself() throws Exception {
        var own = cluster.secret("own-token", "f".repeat(32), "rw-------");
        cluster.restartFourth(with(SecurityKeys.AUTH_ADMIN_TOKEN_FILE, own.toString()));
        awaitFaults(
                Set.of("settings", "addresses"),
                "differ in auth.admin.token.file: one value on nodes 1, 2, 3; another on node 4.",
                "Give all nodes the same file",
                "give all brokers the same TLS and logins");
    }

    @Test
    void aForgottenAuthMode() throws Exception {
        cluster.restartFourth(with(SecurityKeys.AUTH_MODE, "off"));
        awaitFaults(
                Set.of("logins", "settings"),
                "differ in auth.mode: on on nodes 1, 2, 3; off on node 4.",
                "then set auth.mode=on");
    }

    @Test
    void anAdminTokenWithTheUsualUmask() throws Exception {
        for (var above = cluster.folder.toRealPath().getParent(); above != null; above = above.getParent()) {
            assumeTrue(Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE));
        }
        var token = cluster.secret("open-token", NodeSetup.ADMIN_TOKEN, "rw-r--r--");
        Files.setPosixFilePermissions(cluster.folder, PosixFilePermissions.fromString("rwx--x--x"));
        try (var log = LogLines.collect()) {
            cluster.restartFourth(with(SecurityKeys.AUTH_ADMIN_TOKEN_FILE, token.toString()));
            log.only("can read " + token + " (auth.admin.token.file): run chmod o=");
            var mistake = "Every local user can read the file of auth.admin.token.file on node 4.";
            assertFails("secrets", mistake, "Run `chmod o= FILE`");
            assertNotice(mistake);
        } finally {
            Files.setPosixFilePermissions(cluster.folder, PosixFilePermissions.fromString("rwx------"));
        }
        // A private folder protects the file too.
        awaitFaults(Set.of());
    }

    @Test
    void aTopicThatKeepsTheOneReplicaOfTheFirstNode() throws Exception {
        cluster.restartFourth(UnaryOperator.identity());
        assertEquals(0, cluster.run("topic create early -r 1").code());
        try {
            awaitFaults(
                    Set.of("replicas", "min.insync.replicas"),
                    "Topics with fewer than three replicas: early.",
                    "Run `weirlog topic alter --all -r 3`");
        } finally {
            assertEquals(0, cluster.run("topic delete early").code());
        }
    }

    // These mistakes are problems of the plain command too.

    @Test
    void aQuorumThatIsListedOnlyAfterTheFirstStart() throws Exception {
        var ports = FreePorts.next(2);
        var alone = cluster.node(data.resolve("node"))
                .with(NodeKeys.NODE_ID, "5")
                .with(NodeKeys.RAFT_PORT, ports.getFirst().toString())
                .with(NodeKeys.INTERNAL_PORT, ports.getLast().toString())
                .with(ArchiveKeys.ARCHIVE_URL, data.resolve("archive").toString());
        alone.start().close();
        try (var node = alone.with(ControllerKeys.CONTROLLER_QUORUM, cluster.quorum() + ",5@127.0.0.1")
                .start()) {
            assertSays(
                    () -> problems(cluster.run("cluster health", node)),
                    "3 nodes of controller.quorum belong to separate clusters",
                    "weirlog disk set-aside");
        }
    }

    @Test
    void aNodeThatWasNotStartedAgain() throws Exception {
        int port = FreePorts.next();
        cluster.restartFourth(with(NodeKeys.INTERNAL_PORT, Integer.toString(port)));
        cluster.stopFourth();
        var contact = "node 4 at 127.0.0.1:" + port + ": Connection refused";
        assertProblem("1 broker is down: broker 4\n  " + contact + "\n  Start the node.");
        assertSays(() -> cluster.run("explain cluster").out(), contact);
        assertSays(() -> cluster.run("config get --broker 4").err(), contact);
        assertSays(() -> cluster.run("trash list").err(), contact);
    }

    /// This test is the last, because each report of the cluster then waits for the silent broker.
    @Test
    @Order(Integer.MAX_VALUE)
    void aClosedPortForOtherNodes() throws Exception {
        int port = FreePorts.next();
        // A node takes the address that it is bound to for its own, so it must not share that with the others here.
        cluster.restartFourth(setup -> setup.with(NodeKeys.INTERNAL_HOST, "127.0.0.4")
                .with(NodeKeys.INTERNAL_ADVERTISED_HOST, NOWHERE)
                .with(NodeKeys.INTERNAL_PORT, Integer.toString(port)));
        var address = NOWHERE + ":" + port;
        assertProblem("node 4 at " + address + ": Connection refused", "check firewalls and internal.advertised.host");
        assertSays(() -> cluster.run("explain broker 4").out(), address, "Connection refused", "Check firewalls");
    }

    private static UnaryOperator<NodeSetup> with(ConfigKey<?> key, String value) {
        return setup -> setup.with(key, value);
    }

    private static void assertRefused(NodeSetup setup, String... parts) {
        var message = assertThrows(NodeStartException.class, () -> setup.start().close())
                .toString();
        assertTrue(Stream.of(parts).allMatch(message::contains), message);
    }

    private static void assertFailsWith(Console command, String... parts) {
        assertTrue(command.code() != 0 && Stream.of(parts).allMatch(command.err()::contains), command::toString);
    }

    /// Waits until this check fails with these texts, and nothing else is wrong.
    private static void assertFails(String check, String... parts) {
        awaitFaults(
                Set.of(check),
                Stream.concat(Stream.of(check + "=fail: "), Stream.of(parts)).toArray(String[]::new));
    }

    private static void awaitFaults(Set<String> names, String... parts) {
        var last = new AtomicReference<Map<String, String>>(Map.of());
        await(() -> names + " with " + String.join(" | ", parts) + " in " + last, () -> {
            var faults = cluster.faults("");
            last.set(faults);
            return faults.keySet().equals(names) && Stream.of(parts).allMatch(faults.toString()::contains);
        });
    }

    /// A notice leaves the output and the exit code of the plain command as they are.
    private static void assertNotice(String text) {
        assertSays(
                () -> {
                    var health = cluster.run("cluster health");
                    return health.code() + " " + health.out() + health.err();
                },
                "0 healthy\n",
                text);
    }

    private static void assertProblem(String... parts) {
        assertSays(() -> problems(cluster.run("cluster health")), parts);
    }

    private static String problems(Console health) {
        return health.code() == 1 ? health.out() : "exit code " + health.code();
    }

    /// Repeats the command, because a node may miss an answer on a busy machine.
    private static void assertSays(Supplier<String> command, String... parts) {
        var last = new AtomicReference<>("");
        await(() -> String.join(" | ", parts) + " in\n" + last, () -> {
            var output = command.get();
            last.set(output);
            return Stream.of(parts).allMatch(output::contains);
        });
    }
}
