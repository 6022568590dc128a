package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.weirlog.client.ClusterHealth;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Networks;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes go from no security to TLS and `auth.mode: on` by the steps of "Securing a running cluster" in
/// `docs/guides/tls.md`. Clients of both protocols write and read all the time. No request fails, and no record is
/// lost.
@Timeout(1_200)
@Tag("long")
@Tag("side-by-side")
class SecuringClusterTest {
    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final int KAFKA_PORT = 9092;
    private static final int REPORT_TOPICS = 1_000;
    private static final String PASSWORD = "correct-horse";
    private static final Pattern REFUSAL =
            Pattern.compile("\"event\":\"refusal\",\"user\":\"([^\"]+)\".*\"what\":\"([^\"]+)\"");

    /// On a busy machine a broker may be silent for longer than a session lasts by default.
    private static final List<String> SETTINGS = List.of(
            "kafka.port=" + KAFKA_PORT,
            "broker.session.timeout.ms=60000",
            "group.initial.rebalance.delay.ms=0",
            "broker.rack=one");

    private final String network = "127.77." + Networks.claim();
    private final EchoLoad orders = new EchoLoad("orders", PARTITIONS);
    private final EchoLoad payments = new EchoLoad("payments", PARTITIONS);
    private final Path folder;
    private final ServerProcesses servers;
    /// Whether the operator and the programs have changed to TLS and logins.
    private boolean clientsMoved;

    SecuringClusterTest(@TempDir Path folder) {
        this.folder = folder;
        this.servers = new ServerProcesses(folder, NODES, this::host, _ -> List.of(), SETTINGS);
    }

    @AfterEach
    void stop() {
        orders.close();
        payments.close();
        servers.close();
    }

    private String host(int id) {
        return network + "." + id;
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }

    @Test
    void noRequestFailsAndObserveNamesEveryMissingRight() throws Exception {
        servers.startAll();
        for (var topic : List.of("orders", "payments")) {
            weirlog("topic", "create", topic, "-p", "3", "-r", "3", "--config", "min.insync.replicas=2");
        }
        startPrograms();

        createCertificatesUsersAndRules();

        restartAll("allow", "observe");
        var health = health();
        assertTrue(health.matches("(?s).*allow on 1, 2, 3.*client \\d+, internal \\d+, kafka \\d+.*"), health);

        orders.finish();
        payments.finish();
        clientsMoved = true;
        startPrograms();
        observeNamesTheMissingRightsOfTheReport();

        restartAll("prefer", "observe");
        awaitHealth(now -> now.notices().stream()
                .anyMatch(notice -> notice.endsWith("prefer on 1, 2, 3. No open connection uses it.")));
        assertEquals(Set.of(), missingRights("shop"));
        assertEquals(Set.of(), missingRights("bank"));

        restartAll("on", "on");
        awaitHealth(now -> now.problems().isEmpty() && now.notices().isEmpty());
        orders.finish();
        payments.finish();
        readReportTopics();
        assertRefused("it speaks TLS only");
        assertRefused("this needs a login", "--tls-ca", file("tls/ca.crt"));
    }

    private void createCertificatesUsersAndRules() throws IOException {
        Command.run("tls", "init", file("tls"), "--node", host(1), "--node", host(2), "--node", host(3))
                .success();
        Files.writeString(folder.resolve("password"), PASSWORD + "\n");
        for (var user : List.of("ops", "shop", "bank", "report")) {
            weirlog("user", "add", user, "--password-file", file("password"));
        }
        weirlog("acl", "add", "shop", "--write", "orders", "--read", "orders", "--group", "shop-*");
        weirlog("acl", "add", "bank", "--write", "payments", "--read", "payments", "--group", "bank-*");
    }

    private WeirlogClient.Builder client(String user) {
        var builder = WeirlogClient.builder().bootstrap(servers.addresses()).requestTimeout(Duration.ofSeconds(60));
        return clientsMoved
                ? builder.tls(TlsOptions.trusting(folder.resolve("tls/ca.crt"))).login(user, PASSWORD.toCharArray())
                : builder;
    }

    private void startPrograms() {
        var kafka = new HashMap<String, Object>(Map.of(
                "bootstrap.servers",
                IntStream.rangeClosed(1, NODES)
                        .mapToObj(id -> host(id) + ":" + KAFKA_PORT)
                        .collect(Collectors.joining(","))));
        if (clientsMoved) {
            kafka.putAll(Map.of(
                    "security.protocol", "SASL_SSL",
                    "ssl.truststore.type", "PEM",
                    "ssl.truststore.location", file("tls/ca.crt"),
                    "sasl.mechanism", "SCRAM-SHA-512",
                    "sasl.jaas.config",
                            "org.apache.kafka.common.security.scram.ScramLoginModule required username=bank password=\""
                                    + PASSWORD + "\";"));
        }
        var generation = clientsMoved ? "secure" : "plain";
        orders.startGrpc(client("shop"), "shop-" + generation);
        payments.startKafka(kafka, "bank-" + generation);
        orders.awaitProgress();
        payments.awaitProgress();
    }

    private void restartAll(String tlsMode, String authMode) throws InterruptedException {
        for (int id = 1; id <= NODES; id++) {
            long begunNanos = System.nanoTime();
            servers.run(id).stop();
            servers.start(
                    id,
                    "tls.mode=" + tlsMode,
                    "tls.certificate=" + file("tls/" + host(id) + ".crt"),
                    "tls.key=" + file("tls/" + host(id) + ".key"),
                    "tls.ca=" + file("tls/ca.crt"),
                    "http.tls=true",
                    "auth.mode=" + authMode,
                    "auth.super.users=ops",
                    "auth.trail.file=" + file("trail-" + id));
            // Another thread writes the log, so the line "ready" may overtake it.
            servers.run(id).line(line -> line.contains(" is ready at "));
            assertEquals(!tlsMode.equals("on"), servers.run(id).output().contains("still accepts plain text"));
            awaitHealth(now -> now.problems().isEmpty());
            orders.awaitProgress();
            payments.awaitProgress();
            System.out.printf(
                    "node %d has tls.mode %s and auth.mode %s after %d ms%n",
                    id,
                    tlsMode,
                    authMode,
                    Duration.ofNanos(System.nanoTime() - begunNanos).toMillis());
        }
    }

    /// The user `report` has no rule, and asks only once. The operator then adds the rules that the trail names.
    private void observeNamesTheMissingRightsOfTheReport() throws IOException {
        readReportTopics();
        var expected = reportTopics().map(topic -> "READ topic " + topic).collect(Collectors.toSet());
        await(
                "the trail names all missing rights",
                () -> missingRights("report").size() >= REPORT_TOPICS);
        var named = missingRights("report");
        assertEquals(expected, named);
        var command = new ArrayList<>(List.of("acl", "add", "report"));
        named.forEach(right -> command.addAll(List.of("--read", right.substring(right.lastIndexOf(' ') + 1))));
        weirlog(command.toArray(String[]::new));
    }

    /// The topics do not exist: rights are checked before that matters.
    private static Stream<String> reportTopics() {
        return IntStream.range(0, REPORT_TOPICS).mapToObj(number -> "sales-" + number);
    }

    /// Fails if the broker refuses the request.
    private void readReportTopics() throws IOException {
        var request = FetchRequest.newBuilder();
        reportTopics()
                .forEach(topic ->
                        request.addPartitions(FetchPartition.newBuilder().setTopic(topic)));
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic " + Base64.getEncoder().encodeToString(("report:" + PASSWORD).getBytes(StandardCharsets.UTF_8)));
        var trust = TlsChannelCredentials.newBuilder()
                .trustManager(folder.resolve("tls/ca.crt").toFile());
        var channel = Grpc.newChannelBuilder(servers.address(1), trust.build()).build();
        try {
            var answer = ConsumerServiceGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .fetch(request.build());
            assertEquals(REPORT_TOPICS, answer.getPartitionsCount());
        } finally {
            channel.shutdownNow();
        }
    }

    private Set<String> missingRights(String user) throws IOException {
        var rights = new TreeSet<String>();
        for (int id = 1; id <= NODES; id++) {
            REFUSAL.matcher(Files.readString(folder.resolve("trail-" + id)))
                    .results()
                    .filter(line -> line.group(1).equals(user))
                    .forEach(line -> rights.add(line.group(2)));
        }
        return rights;
    }

    private void assertRefused(String message, String... options) {
        var arguments = Stream.concat(Stream.of("topic", "list", "-b", servers.address(1)), Stream.of(options));
        var refused = Command.run(arguments.toArray(String[]::new));
        assertNotEquals(0, refused.exitCode());
        assertTrue(refused.output().contains(message), refused::output);
    }

    /// A command for each attempt would log in each time, and take the processors from the nodes.
    private void awaitHealth(Predicate<ClusterHealth> condition) {
        try (var client = client("ops").build()) {
            await(this::health, () -> condition.test(client.admin().health()));
        }
    }

    private String health() {
        return operator("cluster", "health").output();
    }

    private void weirlog(String... arguments) {
        operator(arguments).success();
    }

    private Command operator(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-b", String.join(",", servers.addresses())));
        if (clientsMoved) {
            all.addAll(List.of("--tls-ca", file("tls/ca.crt"), "--login", "ops"));
            all.addAll(List.of("--login-password-file", file("password")));
        }
        return Command.run(all.toArray(String[]::new));
    }
}
