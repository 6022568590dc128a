package io.weirlog.deploy.drill;

import static io.weirlog.fixture.Await.await;

import io.grpc.ManagedChannel;
import io.weirlog.cli.Console;
import io.weirlog.cli.drill.AdminLogin;
import io.weirlog.cli.drill.DrillBase;
import io.weirlog.deploy.installed.InstalledCluster;
import io.weirlog.deploy.installed.SystemdHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A drill on three installed nodes. The pages' commands with `sudo` run on their machines.
///
/// An installation is costly, so the drills of a class share one, and each begins by deleting the topics. A drill comes
/// first if its page shows what the cluster remembers longer, such as restarts or internal topics.
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class InstalledDrill extends DrillBase {
    static final String HOME = InstalledCluster.DATA_DIR;
    static final String STOP = "sudo systemctl stop weirlog";
    static final String START = "sudo systemctl start weirlog";

    /// The option of `cluster init` for drills that stop nodes 2 and 3 together, and still need a controller.
    static final String ONE_CONTROLLER = "--no-controller node-2 --no-controller node-3";

    private static final int[] NODES = {1, 2, 3};

    /// A busy machine must not add faults. A stopped broker is noticed by its connection. Without the HTTP port,
    /// `install` starts no JVMs to probe the node.
    private static final String FOR_TESTS =
            "-c broker.session.timeout.ms=6000 -c disk.timeout.ms=30000 -c internal.topics.check.interval=200ms"
                    + " -c http.port=off ";

    private final String options;

    @SuppressWarnings("NullAway.Init") // The folder exists only after the constructor.
    InstalledCluster cluster;

    /// @param options further words for `cluster init`
    InstalledDrill(String options) {
        this.options = options;
    }

    @BeforeAll
    void install(@TempDir Path machines) throws IOException, InterruptedException {
        cluster = new InstalledCluster(machines, NODES.length);
        cluster.install(NODES.length, (FOR_TESTS + options).split(" "));
    }

    @AfterAll
    void powerOff() {
        cluster.close();
    }

    @BeforeEach
    void beginWithoutTopics() throws IOException, InterruptedException {
        start(NODES);
        var channels = IntStream.of(NODES)
                .<ManagedChannel>mapToObj(
                        id -> login().channel(SystemdHosts.name(id) + ":7171").build())
                .toList();
        opened.add(() -> channels.forEach(ManagedChannel::shutdownNow));
        connect(
                id -> channels.get(id - 1),
                cluster.client(NODES).token(cluster.adminToken()).build());
        var admin = topics.client().admin();
        admin.listTopics().stream()
                .filter(topic -> !topic.name().startsWith("__"))
                .forEach(topic -> admin.eraseTopic(topic.name()));
        awaitHealthy();
        workOn(2);
    }

    private AdminLogin login() {
        return new AdminLogin(cluster.file(""));
    }

    @Override
    protected List<String> connection() {
        return login().options();
    }

    /// Chooses the machine for the operator's commands with `sudo`.
    void workOn(int node) {
        operator.workOn((input, line) -> {
            try (var run = cluster.hosts().startOn(node, line).input(input)) {
                return new Console(run.exitCode(), run.output() + "\n", "");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(line, e);
            }
        });
    }

    /// Runs a line that must succeed on a machine, and returns its output.
    String on(int node, String line) throws InterruptedException {
        return String.join("\n", cluster.hosts().runOn(node, line));
    }

    /// Stops the services one after the other.
    void stop(int... nodes) throws InterruptedException {
        for (int node : nodes) {
            on(node, STOP);
        }
    }

    /// Starts the services, and waits until the nodes serve.
    void start(int... nodes) throws InterruptedException {
        for (int node : nodes) {
            on(node, START);
        }
        for (int node : nodes) {
            awaitReady(node);
        }
    }

    void awaitReady(int node) throws InterruptedException {
        var follow =
                "sudo journalctl --follow --lines all --output cat _PID=$(systemctl show --value -p MainPID weirlog)";
        try (var log = cluster.hosts().startOn(node, follow)) {
            log.awaitReady();
        }
    }

    /// A stopping broker waits only two seconds for its fencing, so a busy controller may still have it in service.
    void awaitFenced(int broker) {
        await(
                "broker " + broker + " is fenced",
                () -> topics.client().admin().describeCluster().brokers().stream()
                        .anyMatch(one -> one.id().value() == broker && one.fenced()));
    }

    /// Returns the new place of a machine's file or directory, where no node looks for it.
    String moveAway(int node, String path) throws InterruptedException {
        return on(node, "sudo mv " + path + " ${away:=$(mktemp -dp /root)/lost} && echo $away");
    }

    /// Stops the node, copies its data directory to this new path, and starts it.
    void backUp(int node, String copy) throws InterruptedException {
        stop(node);
        on(node, "sudo mkdir -p $(dirname %s) && cp -aT %s %1$s".formatted(copy, HOME));
        start(node);
        awaitHealthy();
    }
}
