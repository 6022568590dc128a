package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.JsonLogs;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import io.weirlog.fixture.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The image in real containers, run by the very commands of the documentation: one node, and three on a network of
/// theirs, through the loss of each of them.
///
/// The test needs root, podman and iptables. It also needs `runc` if the kernel offers both kinds of control groups,
/// because crun does not start then.
@Tag("long")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs(Tool.PODMAN)
class ContainersTest {
    private static final List<String> COMPRESSIONS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    /// The cache for fast starts takes about 170 MiB of this.
    private static final long RESIDENT_KIB_MAX = 315 * 1024;

    private final int port = FreePorts.next();

    @AutoClose
    private Podman podman;

    private List<String> forOne;
    private List<String> forThree;

    @BeforeAll
    void load(@TempDir Path folder) throws Exception {
        podman = Podman.in(folder);
        BuiltImage.get();
        var commands = Repository.shellCommands(Repository.ROOT.resolve("docs/guides/install.md"), "## In containers");
        var network = commands.indexOf("podman network create streams");
        forOne = commands.subList(0, network).stream()
                .map(command -> command.replace(":7171:", ":" + port + ":"))
                .toList();
        forThree = commands.subList(network, commands.size()).stream()
                .map(command -> command.replace(" streams", " " + podman.network))
                .toList();
        podman.shell(forOne.getFirst());
        podman.needsToRun(BuiltImage.NAME);
    }

    @Test
    void oneNodeWithNothingButTheImage() throws Exception {
        for (var command : forOne.subList(1, forOne.size() - 1)) {
            podman.shell(command);
        }
        assertStartedFastAndSmall();
        nativeLibrariesAreThere();
        // The name that the node gives of itself is unknown here: one address is enough.
        try (var client = WeirlogClient.connect("127.0.0.1:" + port)) {
            assertEquals(1, client.admin().describeTopic("lines").partitions().size());
        }
        assertTrue(podman.succeeds("exec", "weirlog", "weirlog", "probe", "--alive"));
        var threads = podman.run("exec", "weirlog", "jcmd", "1", "Thread.print");
        assertTrue(threads.stream().anyMatch(line -> line.startsWith("\"weirlog-shard-0\"")), threads::toString);
        podman.shell(forOne.getLast());
        assertEquals("143", podman.inspect("weirlog", "{{.State.ExitCode}}"));
        for (var line : podman.run("logs", "weirlog")) {
            JsonLogs.event(line);
        }
    }

    @Test
    void aNodeWithoutAChoiceAboutLoginsRefusesToStart() throws Exception {
        try (var node = podman.start("run", "--rm", "--network=none", BuiltImage.NAME)) {
            assertEquals(2, node.exitCode(), node::output);
            assertTrue(node.output().contains("WEIRLOG_AUTH_MODE=off"), node::output);
        }
    }

    /// The container has no network but its own loopback.
    @Test
    void aNodeRunsFromItsBundle(@TempDir Path cluster) throws Exception {
        Command.run("cluster", "init", "127.0.0.1=a", "--kafka", "--schemas", "--out", cluster.toString())
                .success();
        var commands =
                Repository.shellCommands(Repository.ROOT.resolve("docs/guides/setup.md"), "### In containers").stream()
                        .map(command -> command.replace("--network host", "--network none")
                                .replace(
                                        "node-1.bundle",
                                        cluster.resolve("127.0.0.1.bundle").toString())
                                .replace("node-1", "safe"))
                        .toList();
        podman.shell(commands.get(0));
        podman.shell(commands.get(1));
        podman.await("the node is ready", () -> podman.succeeds("exec", "safe", "weirlog", "probe"));
        var list = "podman exec safe weirlog schema list --tls-ca secrets/tls.ca";
        podman.shell(list + " --token-file secrets/auth.admin.token.file");
        podman.shell("! " + list);

        Command.run("cluster", "init", "--renew", "--out", cluster.toString()).success();
        podman.shell(commands.get(2));
        podman.await("the certificate is renewed", () -> podman.logs("safe").contains("new TLS certificates"));
        podman.run("rm", "--force", "--time", "0", "safe");
    }

    /// As on OpenShift, where each namespace has user ids of its own.
    @Test
    void anyUserMayRunIt() throws Exception {
        var said = podman.run(
                "run",
                "--rm",
                "--user=1000680000:0",
                "--read-only",
                "--tmpfs=/tmp",
                BuiltImage.NAME,
                "quickstart",
                "--file=/opt/weirlog/lib/class-path");
        assertTrue(said.getLast().endsWith(" 0 lost, 0 duplicated"), said::toString);
    }

    private void assertStartedFastAndSmall() throws Exception {
        var ready = podman.run("logs", "--timestamps", "weirlog").stream()
                .filter(line -> line.contains(" is ready at "))
                .findFirst()
                .orElseThrow();
        var started = podman.inspect("weirlog", "{{.State.StartedAt.Format \"2006-01-02T15:04:05.000Z07:00\"}}");
        var took = Duration.between(Instant.parse(started), Instant.parse(ready.substring(0, ready.indexOf(' '))));
        var status = Files.readString(Path.of("/proc", podman.inspect("weirlog", "{{.State.Pid}}"), "status"));
        var residentKib = Long.parseLong(Documents.match("^VmRSS:\\s+(\\d+) kB$", status));
        System.out.println("ready after " + took.toMillis() + " ms, then " + residentKib / 1024 + " MiB are resident");
        assertTrue(residentKib < RESIDENT_KIB_MAX, () -> residentKib + " KiB are resident");
    }

    private void nativeLibrariesAreThere() throws Exception {
        var read = podman.run(
                "exec",
                "weirlog",
                "sh",
                "-c",
                "for kind in " + String.join(" ", COMPRESSIONS)
                        + "; do echo \"by $kind\" | weirlog produce lines --compression $kind; done;"
                        + " weirlog consume lines --timeout 2s");
        for (var compression : COMPRESSIONS) {
            assertTrue(read.contains("by " + compression), read::toString);
        }
    }

    /// One node is killed, one stands still, one is cut off, each while it leads a partition, and each comes back.
    @Test
    void threeNodesLoseNothing() throws Exception {
        for (var command : forThree) {
            podman.shell(command);
        }
        try (var load = ContainerLoad.start(podman, BuiltImage.NAME, "events")) {
            fault(load, "node-2", List.of("kill", "node-1"), List.of("start", "node-1"));
            fault(load, "node-3", List.of("pause", "node-2"), List.of("unpause", "node-2"));
            fault(
                    load,
                    "node-1",
                    List.of("network", "disconnect", podman.network, "node-3"),
                    List.of("network", "connect", podman.network, "node-3"));
            System.out.println(load.finish() + " records through three faults, none lost, none twice");
        }
    }

    /// Begins a fault and ends it once the cluster has noticed it and goes on without the node.
    ///
    /// @param witness a node that is not hit
    private void fault(ContainerLoad load, String witness, List<String> begin, List<String> end)
            throws InterruptedException {
        podman.run(begin.toArray(String[]::new));
        var noticed = millisUntil(witness + " sees that another node is gone", () -> !healthy(witness));
        var went = millisOf(() -> load.awaitMore(400));
        podman.run(end.toArray(String[]::new));
        var healed = millisUntil("all replicas are in sync again", () -> healthy(witness));
        System.out.println(String.join(" ", begin) + ": noticed after " + noticed + " ms, 400 more records after "
                + went + " ms, healed after " + healed + " ms");
    }

    private long millisUntil(String what, Podman.Condition condition) throws InterruptedException {
        return millisOf(() -> podman.await(what, condition));
    }

    private static long millisOf(Waiting waiting) throws InterruptedException {
        var begun = System.nanoTime();
        waiting.run();
        return Duration.ofNanos(System.nanoTime() - begun).toMillis();
    }

    private interface Waiting {
        void run() throws InterruptedException;
    }

    private boolean healthy(String node) throws InterruptedException {
        return podman.succeeds("exec", node, "weirlog", "cluster", "health");
    }
}
