package io.weirlog.deploy.proxy;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.NewTopic;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.ResourceType;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each library runs a [Relay] through each gRPC port of `docs/guides/proxies.md`, with TLS and a login, while one
/// broker is restarted and another is killed. No record is lost or stored twice, and no job runs twice.
@Tag("long")
@Tag("side-by-side")
@Timeout(600)
@Needs({Tool.NGINX, Tool.HAPROXY, Tool.CURL, Tool.PYTHON_GRPC, Tool.NODE_LIBRARY})
class ProxiesTest {
    private static final int NODES = 3;
    private static final String TOKEN = "a-token-that-nobody-can-guess-".repeat(2);
    /// One record exceeds the default limit of nginx for a request.
    private static final int LARGE_BYTES = 1_200_000;

    private static final Map<String, String> CONFIGS =
            Map.of("min.insync.replicas", "2", "max.message.bytes", "2000000");

    @TempDir
    private Path folder;

    private final String network = "127.72." + Networks.claim() + ".";
    private final Map<String, Relay> relays = new TreeMap<>();
    private final AtomicInteger numbers = new AtomicInteger();

    @AfterEach
    void closeRelays() {
        relays.values().forEach(Relay::close);
    }

    @Test
    void librariesAndTheConsoleOutlastRestarts() throws Exception {
        var authority = issueCertificates();
        var nodes = new Proxy.Nodes(authority, (id, port) -> network + id + ":" + port);
        try (var servers = new ServerProcesses(folder, NODES, id -> network + id, _ -> List.of(), settings());
                var admin = client(authority)
                        .bootstrap(servers.addresses())
                        .token(TOKEN)
                        .build();
                var producer = admin.producer()) {
            servers.startAll();
            prepare(admin);
            try (var nginx = Proxy.nginx(folder.resolve("nginx"), network + 101, nodes);
                    var haproxy = Proxy.haproxy(folder.resolve("haproxy"), network + 102, nodes)) {
                startRelays(admin, "nginx", nginx.address(7171), nginx.authority());
                startRelays(admin, "haproxy", haproxy.address(7171), haproxy.authority());
                startRelays(admin, "tcp", haproxy.address(7271), authority);
                awaitNumbers(writeNumber(producer, LARGE_BYTES));
                checkConsoles(nginx, haproxy);
                failBrokersUnderLoad(servers, admin, producer);
                checkConsoles(nginx, haproxy);
                awaitNumbers(writeNumber(producer, 0));
                for (var relay : relays.entrySet()) {
                    finish(admin, relay.getKey(), relay.getValue());
                }
            }
        }
    }

    /// The nodes share one certificate, because they share their settings. It also has the address of the TCP port.
    private Path issueCertificates() {
        var names = "node,%2$s,%1$s1,%1$s2,%1$s3,%1$s102".formatted(network, Proxy.NAME);
        Command.run("tls", "init", folder.toString(), "--node", names).success();
        return folder.resolve("ca.crt");
    }

    private List<String> settings() throws IOException {
        return List.of(
                "broker.session.timeout.ms=8000",
                "http.port=7180",
                "http.tls=true",
                "tls.mode=on",
                "tls.ca=" + folder.resolve("ca.crt"),
                "tls.certificate=" + folder.resolve("node.crt"),
                "tls.key=" + folder.resolve("node.key"),
                "auth.mode=on",
                "auth.admin.token.file=" + Files.writeString(folder.resolve("token"), TOKEN));
    }

    private static WeirlogClient.Builder client(Path authority) {
        return WeirlogClient.builder().tls(TlsOptions.trusting(authority));
    }

    private static void prepare(WeirlogClient admin) {
        var access = admin.admin().access();
        access.createUser(Relay.USER, Relay.PASSWORD.toCharArray());
        var rules = Stream.of(ResourceType.TOPIC, ResourceType.GROUP)
                .map(type -> AccessRule.allow(Relay.USER, AccessOperation.ALL, type, "*"))
                .toList();
        access.alterRules(List.of(), rules, false);
        admin.admin().createTopic(new NewTopic(Relay.INPUT, NODES, NODES, CONFIGS));
    }

    private void startRelays(WeirlogClient admin, String way, String address, Path authority) {
        for (var library : List.of("java", "python", "node")) {
            var name = library + "-" + way;
            admin.admin().createTopic(new NewTopic(name, 1, NODES, CONFIGS));
            admin.queues().create(name, Map.of(name, 1), QueueSettings.builder().build());
            relays.put(name, Relay.start(library, address, authority, name));
        }
        try (var stranger =
                client(authority).bootstrap(address).bootstrapOnly(true).build()) {
            var refusal =
                    assertThrows(WeirlogException.class, () -> stranger.admin().describeTopic(Relay.INPUT));
            assertEquals(ErrorReason.ERROR_REASON_NOT_LOGGED_IN, refusal.reason(), way);
        }
    }

    /// Returns how many numbers are written.
    private int writeNumber(Producer producer, int padding) {
        producer.send(ProducerRecord.of(Relay.INPUT, numbers.get() + " ".repeat(padding)))
                .join();
        return numbers.incrementAndGet();
    }

    private void failBrokersUnderLoad(ServerProcesses servers, WeirlogClient admin, Producer producer)
            throws InterruptedException {
        var topics =
                Stream.concat(Stream.of(Relay.INPUT), relays.keySet().stream()).toArray(String[]::new);
        try (var load = new LoadThreads()) {
            load.start("numbers", () -> {
                while (load.goesOnAfter(Duration.ofMillis(500))) {
                    writeNumber(producer, 0);
                }
            });
            servers.run(1).stop();
            awaitProgress();
            servers.start(1);
            eventually("all replicas are in sync", Duration.ofMinutes(2), () -> servers.areInSync(admin, topics));
            servers.kill(2);
            awaitProgress();
            load.finish();
        }
    }

    private void awaitProgress() {
        awaitNumbers(numbers.get() + 3);
    }

    private void awaitNumbers(int count) {
        relays.forEach((name, relay) -> await(
                () -> name + " has run the first " + count + " numbers: " + relay.lines(),
                Duration.ofMinutes(2),
                () -> reports(relay.lines(), "done ").stream()
                                .map(job -> Integer.valueOf(job.substring(0, job.indexOf('/'))))
                                .filter(number -> number < count)
                                .distinct()
                                .count()
                        == count));
        System.out.println(LocalTime.now(ZoneOffset.UTC) + ": all programs have run " + count + " numbers");
    }

    private static List<String> reports(List<String> lines, String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .sorted()
                .toList();
    }

    /// A member that has joined again may repeat numbers until its end, so only its last reports give the count.
    private static void finish(WeirlogClient admin, String name, Relay relay) throws InterruptedException {
        await(() -> name + " has run each job once: " + relay.lines(), () -> {
            var lines = relay.lines();
            return reports(lines, "sent ").equals(reports(lines, "done "));
        });
        int sent = reports(relay.finish(), "sent ").size();
        var stored = eventually(
                () -> admin.admin().describeTopic(name).partitions().getFirst().highWatermark(),
                end -> end.orElse(0) >= sent);
        assertEquals(sent, stored.orElseThrow(), name);
        eventually(
                name + " has left its group",
                () -> admin.groups().describe(name).members().isEmpty());
    }

    /// Sends the headers of a browser, first for the console's own page and then for a foreign one.
    private static void checkConsoles(Proxy... proxies) throws InterruptedException {
        for (var proxy : proxies) {
            var own = "https://" + proxy.console().getAuthority();
            var login = Relay.USER + ":" + Relay.PASSWORD;
            assertEquals("200", awaitStatus(proxy, own, "same-origin", login));
            assertEquals("401", awaitStatus(proxy, own, "same-origin", Relay.USER + ":a wrong one"));
            assertEquals("403", awaitStatus(proxy, "https://other.example.org", "cross-site", login));
        }
    }

    /// Returns the first status that does not ask for a retry. A busy node may have missed a proxy's checks.
    private static String awaitStatus(Proxy proxy, String origin, String site, String login)
            throws InterruptedException {
        var last = new AtomicReference<>("");
        await(() -> proxy.console() + " answers; the last status is " + last, () -> {
            var status = status(proxy, origin, site, login);
            last.set(status);
            return !status.matches("429|50[234]");
        });
        return String.valueOf(last.get());
    }

    private static String status(Proxy proxy, String origin, String site, String login) throws InterruptedException {
        var command =
                new ArrayList<>(List.of("curl", "-q", "-s", "--noproxy", "*", "-m", "30", "-w", "\n%{http_code}"));
        command.addAll(List.of("--cacert", proxy.authority().toString(), "-u", login));
        command.addAll(List.of("-H", "Origin: " + origin, "-H", "Sec-Fetch-Site: " + site));
        command.addAll(List.of("--json", "{}", proxy.console() + "v1/AdminService/ListTopics"));
        try (var curl = Run.of(new ProcessBuilder(command))) {
            return curl.success().getLast();
        }
    }
}
