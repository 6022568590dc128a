package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.artifact.BuiltImage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The cluster that the tests use: one that the user has named, or else a node that they start.
final class Kubernetes {
    static final long COMMAND_SECONDS = 900;
    private static final String INSIDE = "deploy/kubernetes/inside";

    private final List<String> prefix;
    private final @Nullable Run keeper;

    private Kubernetes(@Nullable Run keeper, String... prefix) {
        this.prefix = List.of(prefix);
        this.keeper = keeper;
    }

    static Kubernetes open() throws InterruptedException {
        var config = System.getenv().getOrDefault("CHART_TEST_KUBECONFIG", "");
        if (!config.isEmpty()) {
            var named = new Kubernetes(null, "env", "KUBECONFIG=" + Repository.ROOT.resolve(config));
            // Without a current context, kubectl and Helm would try a default address. This only reads the file.
            named.run("kubectl config view --minify");
            return named;
        }
        var running = System.getenv().getOrDefault("CHART_TEST_NODE", "");
        return running.isEmpty() ? startNode() : new Kubernetes(null, INSIDE, running);
    }

    /// The node's keeper has its own session and waits for the end of its input. So it removes the node even if this
    /// JVM is killed with its process group.
    private static Kubernetes startNode() throws InterruptedException {
        var state = Path.of(System.getProperty("java.io.tmpdir"), "weirlog-node-" + UUID.randomUUID());
        var script = """
            trap : PIPE
            deploy/kubernetes/up "$0" || { echo 'node: failed'; exit; }
            echo 'node: ready'
            cat
            deploy/kubernetes/down "$0"
            """;
        var keeper = Run.of(new ProcessBuilder("setsid", "--wait", "sh", "-c", script, state.toString())
                .directory(Repository.ROOT.toFile()));
        // Nothing of Weirlog has run yet, so a failure is the machine's.
        assumeTrue(
                keeper.line(line -> line.matches("node: (ready|failed)"), COMMAND_SECONDS)
                        .endsWith("ready"),
                () -> "this machine cannot run a Kubernetes node:\n" + keeper.output());
        return new Kubernetes(keeper, INSIDE, state.toString());
    }

    /// Tests change machines only in a cluster that exists for them.
    boolean isDisposable() {
        return prefix.contains(INSIDE);
    }

    /// A cluster that was running before must have the images already.
    void loadImage() throws InterruptedException {
        if (keeper != null) {
            load(BuiltImage.get().archive);
        }
    }

    void loadImage(Released released) throws InterruptedException {
        if (keeper != null) {
            load(BuiltImage.archiveOf(released));
        }
    }

    private void load(Path archive) throws InterruptedException {
        run("ctr -n k8s.io images import '" + archive + "'");
    }

    /// Starts shell commands in the root of the checkout. The first that fails ends them.
    Run start(String script) {
        var command = new ArrayList<>(prefix);
        command.addAll(List.of("bash", "-ec", script));
        var builder = new ProcessBuilder(command).directory(Repository.ROOT.toFile());
        // These variables could lead to another cluster.
        builder.environment().keySet().removeIf(name -> name.startsWith("HELM_") || name.startsWith("KUBE"));
        return Run.of(builder);
    }

    private void run(String script) throws InterruptedException {
        try (var run = start(script)) {
            run.success(COMMAND_SECONDS);
        }
    }

    void close() throws InterruptedException {
        if (keeper != null) {
            keeper.input("").success();
        }
    }
}
