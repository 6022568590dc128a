package io.weirlog.deploy.library;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.OpenTelemetryTracing;
import io.weirlog.client.ResourceType;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the installed libraries inside real web servers and OpenTelemetry's SDKs, with three nodes that require logins.
@Tag("long")
@Tag("side-by-side")
@Timeout(600)
@Needs({Tool.PYTHON_GRPC, Tool.PYTHON_BUILD, Tool.NODE_LIBRARY, Tool.GIT})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostsTest {
    private static final int NODES = 3;
    private static final String USER = "shop";
    private static final int JVM_EXIT_AT_SIGTERM = 143;
    /// The command of each host, by its topic.
    private static final Map<String, String> HOSTS = Map.of(
            "gunicorn", "/usr/bin/python3 -m gunicorn --preload --workers 2 --timeout 120 -b 127.0.0.1:$PORT wsgi_host",
            "aiohttp", "/usr/bin/python3 asyncio_host.py",
            "cluster", "node cluster-host.mjs",
            "spring",
                    "\"$JAVA\" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp 'spring/*:client/*' SpringHost.java");

    private final String adminToken = UUID.randomUUID().toString();

    @AutoClose
    private ServerProcesses servers;

    @AutoClose
    private WeirlogClient client;

    private Installation installation;

    @BeforeAll
    @Timeout(600)
    void start(@TempDir Path data, @TempDir Path folder) throws Exception {
        var net = "127.191." + ProcessHandle.current().pid() % 250 + ".";
        var settings = List.of(
                "http.port=off",
                "auth.mode=on",
                "auth.admin.token.file=" + Files.writeString(data.resolve("token"), adminToken));
        servers = new ServerProcesses(data, NODES, id -> net + id, _ -> List.of(), settings);
        client = builder().build();
        servers.startAll();
        var rules = List.of(
                AccessRule.allow(USER, AccessOperation.ALL, ResourceType.TOPIC, "*"),
                AccessRule.allow(USER, AccessOperation.ALL, ResourceType.GROUP, "*"));
        client.admin().access().alterRules(List.of(), rules, false);
        installation = new Installation(
                folder,
                Map.of(
                        "WEIRLOG_BOOTSTRAP", String.join(",", servers.addresses()),
                        "WEIRLOG_TOKEN_FILE", folder.resolve("token").toString(),
                        "PYTHONPATH", folder.resolve("site").toString(),
                        "JAVA", System.getProperty("java.home") + "/bin/java"));
        installation.installPython();
        installation.installNode();
        installation.run("cp \"$ROOT\"/api/python/tests/hosts/*.py \"$ROOT\"/api/node/test/hosts/* .");
    }

    private WeirlogClient.Builder builder() {
        return WeirlogClient.builder().bootstrap(servers.addresses()).token(adminToken);
    }

    /// This test runs last, because its broker stays down.
    @Test
    @Order(2)
    @Needs({Tool.PYTHON_WEB, Tool.SPRING_WEB})
    void eachSuccessfulRequestHasItsRecordOnce() throws Exception {
        installation.run("""
                cp -R "$ROOT/deploy/programs/target/web" spring
                cp "$ROOT/deploy/programs/src/SpringHost.java" .
                mkdir client
                for name in weirlog-client weirlog-proto grpc netty proto perfmark guava failure gson zstd lz4 snappy; do
                    cp "$ROOT/deploy/target/weirlog/lib/$name"*.jar client
                done
                """);
        var firstToken = issueToken(Duration.ofHours(1));
        var hosts = new ArrayList<WebHost>();
        try {
            HOSTS.forEach((topic, command) -> hosts.add(new WebHost(installation, create(topic), command)));
            hosts.forEach(WebHost::awaitReady);
            hosts.forEach(WebHost::startLoad);
            hosts.forEach(WebHost::awaitProgress);

            servers.run(1).kill();
            hosts.forEach(WebHost::awaitProgress);
            hosts.forEach(host -> assertEquals(Map.of(), host.refused, host.topic));

            // The revocation moves open streams to the token that expires.
            issueToken(Duration.ofSeconds(5));
            client.admin().access().revokeToken(firstToken);
            for (var host : hosts) {
                host.awaitThat("notices the expiry", () -> host.refused.size() >= 20);
            }
            issueToken(Duration.ofHours(1));
            hosts.forEach(WebHost::awaitProgress);

            hosts.forEach(WebHost::terminate);
            for (var host : hosts) {
                assertEquals(
                        host.topic.equals("spring") ? JVM_EXIT_AT_SIGTERM : 0, host.awaitExit(), host.process::output);
                assertFalse(host.process.output().contains("Traceback"), host.process::output);
                assertStoredOnce(host);
            }
        } finally {
            hosts.forEach(WebHost::close);
        }
    }

    private void assertStoredOnce(WebHost host) {
        var stored = new HashSet<String>();
        for (var record : Records.committed(client, host.topic)) {
            assertTrue(stored.add(record.valueText().orElseThrow()), () -> host.topic + " repeats " + record);
        }
        assertEquals(
                List.of(),
                host.succeeded.stream().filter(id -> !stored.contains(id)).toList(),
                host.topic);
        assertEquals(
                List.of(), host.turnedAway.stream().filter(stored::contains).toList(), host.topic);
        host.refused.forEach((id, answer) -> assertTrue(
                answer.startsWith("503 UNKNOWN ") || (answer.startsWith("503 NOT_APPENDED ") && !stored.contains(id)),
                () -> host.topic + " answered request " + id + " with " + answer));
        System.out.printf(
                "%s: %d succeeded, %d refused, %d stored%n",
                host.topic, host.succeeded.size(), host.refused.size(), stored.size());
    }

    @Test
    @Order(1)
    @Needs(Tool.PYTHON_TELEMETRY)
    void oneTraceRunsFromPythonThroughNodeToJava() throws Exception {
        issueToken(Duration.ofHours(1));
        create("orders");
        create("invoices");
        var lines = new ArrayList<>(installation.run("""
                export WEIRLOG_TOPIC=orders
                PYTHONPATH="site:$ROOT/.ci/target/python/lib/python3.11/site-packages" /usr/bin/python3 traced_producer.py
                cp -a "$ROOT/api/node/node_modules/@opentelemetry" node_modules
                node traced-worker.mjs
                rm -r node_modules/@opentelemetry
                """));
        lines.addAll(consumeInvoice());
        lines.forEach(System.out::println);

        var byParent = lines.stream()
                .filter(line -> line.startsWith("span "))
                .map(Span::parse)
                .collect(Collectors.toMap(Span::parent, span -> span));
        var chain = new ArrayList<Span>();
        for (var span = byParent.get(SpanId.getInvalid()); span != null; span = byParent.get(span.id())) {
            chain.add(span);
        }
        assertEquals(
                List.of(
                        "INTERNAL - checkout",
                        "PRODUCER weirlog send orders",
                        "CONSUMER weirlog process orders",
                        "PRODUCER weirlog send invoices",
                        "CONSUMER weirlog process invoices"),
                chain.stream().map(Span::description).toList());
        assertEquals(1, chain.stream().map(Span::trace).distinct().count());
    }

    /// @param description the kind, the messaging system and the name
    private record Span(String trace, String parent, String id, String description) {
        static Span parse(String line) {
            var words = line.split(" ", 5);
            return new Span(words[1], words[2], words[3], words[4]);
        }
    }

    /// Returns the exported spans, as the other programs print them.
    private List<String> consumeInvoice() {
        var exporter = InMemorySpanExporter.create();
        var provider = SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(exporter));
        var options = ConsumerOptions.builder().topic("invoices").start(StartAt.earliest());
        try (var sdk = OpenTelemetrySdk.builder()
                        .setTracerProvider(provider.build())
                        .build();
                var traced = builder().tracing(OpenTelemetryTracing.of(sdk)).build();
                var consumer = traced.consumer(options.build())) {
            while (!consumer.caughtUp()) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    assertEquals("invoice for two books", record.valueText().orElseThrow());
                }
            }
            return exporter.getFinishedSpanItems().stream()
                    .map(span -> String.join(
                            " ",
                            "span",
                            span.getTraceId(),
                            span.getParentSpanId(),
                            span.getSpanId(),
                            span.getKind().name(),
                            span.getAttributes().get(AttributeKey.stringKey("messaging.system")),
                            span.getName()))
                    .toList();
        }
    }

    private String create(String topic) {
        client.admin().createTopic(new NewTopic(topic, NODES, NODES, Map.of("min.insync.replicas", "2")));
        return topic;
    }

    /// Replaces the programs' token, and returns the new one's id.
    private String issueToken(Duration lifetime) throws IOException {
        var token = client.admin().access().createToken(USER, lifetime, "");
        var next = Files.writeString(installation.folder().resolve("token.next"), token.text());
        Files.move(next, next.resolveSibling("token"), StandardCopyOption.ATOMIC_MOVE);
        return token.listing().id();
    }
}
