package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.CapacityQuota;
import io.weirlog.client.NewTopic;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.archive.Checkpoints;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three nodes with both roles and everything switched on. Each runs a release or this version.
/// Programs log in as a user who has quotas, and rights only through a role.
final class FullCluster implements AutoCloseable {
    static final int NODES = 3;
    private static final int KAFKA_PORT = 9092;
    private static final String USER = "shop";
    static final String ROLE = "programs";
    private static final String PASSWORD = "correct-horse";

    private static final String ADMIN_TOKEN = "the-token-of-the-full-clusters-admin";

    private final Path folder;
    private final int network = Networks.claim();
    private final List<String> releasePrefix;
    private final Set<Integer> upgraded = ConcurrentHashMap.newKeySet();
    private final ServerProcesses servers;
    private final WeirlogClient operator;

    /// The nodes begin with this release.
    FullCluster(Path folder, Released release) throws IOException, InterruptedException {
        this.folder = folder;
        this.releasePrefix = release.prefix();
        var command = new ArrayList<>(List.of("tls", "init", file("tls")));
        ids().forEach(id -> command.addAll(List.of("--node", host(id))));
        Command.run(command.toArray(String[]::new)).success();
        Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        this.servers = new ServerProcesses(folder, NODES, this::host, this::prefix, settings());
        this.operator = client(servers.addresses()).token(ADMIN_TOKEN).build();
    }

    private Path authority() {
        return folder.resolve("tls/ca.crt");
    }

    private List<String> settings() {
        return List.of(
                "tls.mode=on",
                "tls.ca=" + authority(),
                "http.tls=true",
                "auth.mode=on",
                "auth.admin.token.file=" + file("admin-token"),
                "kafka.port=" + KAFKA_PORT,
                "schemas.port=8081",
                "group.initial.rebalance.delay.ms=0",
                "log.cleaner.backoff.ms=1000",
                "topic.defaults.remote.storage.enable=false",
                "archive.interval.ms=5000",
                "archive.checkpoint.interval.ms=5000",
                "archive.url=" + folder.resolve("archive"),
                // On a busy machine a broker may be silent for longer than a session lasts by default. If another one
                // is stopped then, a topic with two replicas is refused.
                "broker.session.timeout.ms=60000",
                // A starting JVM takes the processors from the others, which must not look like a failure.
                "controller.election.timeout.ms=2000",
                "disk.timeout.ms=60000");
    }

    private List<String> prefix(int id) {
        var prefix = new ArrayList<>(List.of(
                "env",
                "WEIRLOG_TLS_CERTIFICATE=" + file("tls/" + host(id) + ".crt"),
                "WEIRLOG_TLS_KEY=" + file("tls/" + host(id) + ".key"),
                "WEIRLOG_AUTH_TRAIL_FILE=" + file("trail-" + id),
                "WEIRLOG_DATA_DIRS=" + disks(id).map(Path::toString).collect(Collectors.joining(","))));
        if (!upgraded.contains(id)) {
            prefix.addAll(releasePrefix);
        }
        return prefix;
    }

    /// Starts the three controllers, with the defaults that the release has unless it is told otherwise.
    void start() throws InterruptedException {
        servers.startAll();
        administer();
        command("config set cluster.defaults=compatible trash.keep.ms=1d cluster.name=full");
    }

    /// Stores the user, its rights and quotas, and the cluster's settings.
    private void administer() {
        var access = operator.admin().access();
        access.createUser(USER, PASSWORD.toCharArray());
        command("role create " + ROLE);
        command("role grant " + ROLE + " " + USER);
        command("acl add --role " + ROLE
                + " --read * --write * --group * --transactional-id * --operation create:topic:made-*");
        command("quota set --user " + USER + " --write 10MB --read 50MB --requests 5000 --connections 200");
        command("quota set --topics made-* --partitions 5000 --stored 1GB");
        command("config set balance.auto=true scrub.interval=15s");
        Checkpoints.awaitStore(operator);
    }

    /// Returns the stored users, roles, rules, quotas and settings, without the retired choice of defaults.
    List<List<?>> administration() {
        var access = operator.admin().access();
        return List.of(
                access.listUsers(),
                access.roles().list(),
                access.listRoleRules(ROLE),
                access.listQuotas(),
                access.listCapacityQuotas().stream().map(CapacityQuota::limits).toList(),
                operator.settings().describe().stored().stream()
                        .filter(setting -> !setting.key().equals("cluster.defaults"))
                        .toList());
    }

    Run node(int id) {
        return servers.run(id);
    }

    /// Returns the new process, which may not become ready.
    Run restartInOtherVersion(int id) throws InterruptedException {
        if (node(id).isAlive()) {
            node(id).terminate();
        }
        node(id).exitCode();
        if (!upgraded.remove(id)) {
            upgraded.add(id);
        }
        return servers.launch(id);
    }

    void awaitHealth() {
        await(
                () -> "nothing is wrong: " + operator.admin().checkHealth(),
                () -> operator.admin().checkHealth().isEmpty());
    }

    void createTopic(String topic, int partitions, Map<String, String> configs) {
        operator.admin().createTopic(new NewTopic(topic, partitions, NODES, configs));
    }

    /// Runs a command as the super user at the first node, and returns its output.
    List<String> command(String line) {
        var connection = Stream.of("-b", servers.address(1), "--tls-ca", file("tls/ca.crt"), "--token", ADMIN_TOKEN);
        return Command.run(Stream.concat(Stream.of(line.split(" ")), connection).toArray(String[]::new))
                .success();
    }

    WeirlogClient operator() {
        return operator;
    }

    /// Returns a new client of the super user, which asks this node.
    WeirlogClient operatorAt(int id) {
        return client(List.of(servers.address(id))).token(ADMIN_TOKEN).build();
    }

    WeirlogClient.Builder program() {
        return client(servers.addresses()).login(USER, PASSWORD.toCharArray());
    }

    Map<String, Object> kafkaProgram() {
        return Map.of(
                "bootstrap.servers",
                ids().map(id -> host(id) + ":" + KAFKA_PORT).toList(),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                file("tls/ca.crt"),
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=\"%s\";"
                        .formatted(USER, PASSWORD));
    }

    private WeirlogClient.Builder client(List<String> addresses) {
        return WeirlogClient.builder()
                .bootstrap(addresses)
                .requestTimeout(Duration.ofSeconds(60))
                .tls(TlsOptions.trusting(authority()));
    }

    /// Returns whether a log of the node has entries in a journal.
    boolean usesJournal(int id) {
        return logs(id).flatMap(FullCluster::children)
                .anyMatch(file -> file.getName().startsWith("journal."));
    }

    /// Returns whether any replica of the topic still has its first segment.
    boolean hasFirstSegment(String topic) {
        return ids().flatMap(this::logs)
                .filter(log -> log.getName().startsWith(topic + "-"))
                .anyMatch(log -> new File(log, "00000000000000000000.log").exists());
    }

    void assertAllDisksWereUsed() {
        var disks = operator.disks().list();
        assertEquals(2 * NODES, disks.size(), disks::toString);
        for (var disk : disks) {
            assertTrue(disk.replicas() > 0, disk::toString);
            assertTrue(Files.exists(Path.of(disk.path(), "scrub-checkpoint")), disk::toString);
        }
    }

    private Stream<File> logs(int id) {
        return disks(id).flatMap(disk -> children(disk.resolve("partitions").toFile()));
    }

    /// Unlike a walk, this does not fail when a node deletes a file meanwhile.
    private static Stream<File> children(File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Arrays::stream);
    }

    private Stream<Path> disks(int id) {
        return Stream.of(folder.resolve("disk-" + id + "a"), folder.resolve("disk-" + id + "b"));
    }

    private static Stream<Integer> ids() {
        return IntStream.rangeClosed(1, NODES).boxed();
    }

    private String host(int id) {
        return "127.75." + network + "." + id;
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }

    @Override
    public void close() {
        operator.close();
        servers.close();
    }
}
