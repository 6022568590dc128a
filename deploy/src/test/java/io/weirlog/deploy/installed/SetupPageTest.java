package io.weirlog.deploy.installed;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.tls.Pem;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An administrator types the commands of `docs/guides/setup.md`, and has only the tarball. The fourth machine gives no
/// root.
@Tag("long")
@Timeout(1_200)
@Needs(Tool.SYSTEMD)
class SetupPageTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/guides/setup.md");
    private static final int COMMANDS_MAX = 12;
    private static final int NODES = 4;
    private static final int HANDSHAKE_MILLIS = 30_000;
    private static final String CHECK = "weirlog cluster health --production";

    private final SystemdHosts hosts;

    SetupPageTest(@TempDir Path folder) throws IOException, InterruptedException {
        hosts = new SystemdHosts(folder, NODES);
    }

    @Test
    void theClusterIsReadyForProductionAndGrowsAndRenewsWithoutAFailedWrite() throws Exception {
        try (hosts) {
            for (var id = 1; id <= NODES; id++) {
                hosts.powerOn(id);
            }

            var commands = commandsOf("## Three nodes");
            int count = commands.stream().mapToInt(SetupPageTest::commandsIn).sum();
            assertTrue(count <= COMMANDS_MAX, count + " commands");
            assertEquals(CHECK, commands.getLast());
            for (var command : commands) {
                // The page says that its last two commands can come too early.
                hosts.run(commands.indexOf(command) < commands.size() - 2 ? command : untilSuccess(command));
            }

            underLoad(this::addNode, this::refuseOtherBundles, this::renew);
            hosts.run(untilSuccess(CHECK));
            assertOnlyTheNodesReadTheirSecrets();
        }
    }

    /// The page names the tarball for x86-64.
    private static List<String> commandsOf(String heading) throws IOException {
        return Repository.shellCommands(PAGE, heading).stream()
                .map(command -> command.replace("x86_64", "$(uname -m)"))
                .toList();
    }

    /// A loop counts once for each machine.
    private static int commandsIn(String line) {
        var machines = line.startsWith("for ") ? line.replaceAll("^for n in ([^;]+); do [^;&|]+; done$", "$1") : "one";
        return machines.split(" ").length;
    }

    private static String untilSuccess(String command) {
        return "until " + command + "; do sleep 2; done";
    }

    @FunctionalInterface
    private interface Step {
        void run() throws Exception;
    }

    /// The producer exits with 1 if any record fails. Records are acknowledged after each step, and all are stored
    /// once.
    private void underLoad(Step... steps) throws Exception {
        var sent = new AtomicInteger();
        try (var producer = hosts.start("exec weirlog produce orders --print-acks");
                var threads = new LoadThreads()) {
            threads.start("load", () -> {
                while (threads.goesOnAfter(Duration.ofMillis(100))) {
                    producer.send(Integer.toString(sent.incrementAndGet()));
                }
            });
            awaitAcknowledged(producer, 1);
            for (var step : steps) {
                step.run();
                awaitAcknowledged(producer, sent.get() + 10);
            }
            threads.finish();
            producer.input("").success();
        }
        try (var consumer = hosts.start("weirlog consume orders --timeout 1s 2>consume.log")) {
            assertEquals(
                    IntStream.rangeClosed(1, sent.get()).boxed().toList(),
                    consumer.success().stream().map(Integer::valueOf).sorted().toList());
        }
    }

    private static void awaitAcknowledged(Run producer, int record) throws InterruptedException {
        producer.line(line -> line.startsWith(record + "\t"));
    }

    private void addNode() throws Exception {
        // All nodes share the disk of the test's machine, and a rebalance moves nothing to a disk that is 80 % full.
        hosts.run("weirlog config set balance.disk.percent=100");
        for (var command : commandsOf("## Adding a node")) {
            hosts.run(command.replace("node-4 sudo ", "node-4 "));
        }
        hosts.run("ssh node-4 ls 'weirlog/data/partitions/orders-*'");
    }

    private void refuseOtherBundles() throws Exception {
        hosts.run("weirlog cluster init node-1=a node-2=b node-3=c --out other");
        hosts.run("ssh node-1 touch before");
        for (var bundle : List.of("cluster/node-2.bundle", "other/node-1.bundle")) {
            try (var install = hosts.start("ssh node-1 sudo " + hosts.release() + "/install - < " + bundle)) {
                assertEquals(1, install.exitCode(), install::output);
                assertTrue(install.output().contains(" belongs to node 1 of cluster cluster-"), install::output);
            }
        }
        assertEquals(List.of(), hosts.run("ssh node-1 sudo find /etc /opt /usr/local -cnewer before"));
    }

    private void renew() throws Exception {
        var processes = processes();
        var former = presentedBy(1);
        for (var command : commandsOf("## Renewing certificates")) {
            hosts.run(command.replace(" node-4;", ";"));
        }
        hosts.run("ssh node-4 weirlog/program/install - < cluster/node-4.bundle");
        assertNotEquals(former, issuedTo(1));
        for (int node : IntStream.rangeClosed(1, NODES).toArray()) {
            await("node " + node + " presents its new certificate", () -> {
                return presentedBy(node).equals(issuedTo(node));
            });
        }
        assertEquals(processes, processes(), "no node was started again");
    }

    private List<String> processes() throws InterruptedException {
        return hosts.run("for n in node-1 node-2 node-3; do ssh $n sudo systemctl show -p MainPID weirlog; done");
    }

    private Certificate issuedTo(int node) throws Exception {
        var file = hosts.desk().resolve("cluster/node-" + node + ".crt");
        return Pem.certificates(file, Files.readAllBytes(file)).getFirst();
    }

    private Certificate presentedBy(int node) throws Exception {
        var keys = TlsKeys.open(TlsFiles.trusting(hosts.desk().resolve("cluster/ca.crt")));
        var context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {keys.trustManager()}, null);
        try (var socket = (SSLSocket) context.getSocketFactory().createSocket(SystemdHosts.name(node), 7180)) {
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private void assertOnlyTheNodesReadTheirSecrets() throws IOException, InterruptedException {
        var token =
                Files.readString(hosts.desk().resolve("cluster/admin-token")).strip();
        var holders = "grep -rlsF " + token + " %s | xargs stat -c '%%a %%U %%n'";
        assertEquals(
                List.of("600 weirlog /etc/weirlog/secrets/auth.admin.token.file"),
                hosts.run("ssh node-1 sudo \"" + holders.formatted("/etc /run/log") + "\""));
        assertEquals(
                List.of("600 ann weirlog/secrets/auth.admin.token.file"),
                hosts.run("ssh node-4 \"" + holders.formatted("weirlog") + "\""));
    }
}
