package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.until;

import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.archive.SeaweedFs;
import io.weirlog.deploy.chaos.load.Target;
import io.weirlog.deploy.cluster.FullCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The cluster of a run, with its hosts and its store. Timeouts have their defaults, so outages are those of users.
final class Stage implements AutoCloseable {
    /// Health reports this for ten minutes after faults that are over.
    private static final String PAST_PROBLEM = "FLAPPING_REPLICAS";

    final Hosts hosts;
    final FullCluster cluster;
    final Nodes nodes;
    /// It gives a call up soon, because the node that it asks may be cut off.
    final WeirlogClient operator;

    private final Path folder;
    private final @Nullable SeaweedFs store;

    /// Starts the hosts and the store, but no node. The nodes' logs go to `results`, and all data to its folder `data`.
    static Stage build(Path results, Schedule schedule, Set<Tool> tools) throws IOException, InterruptedException {
        var release = schedule.upgradesNext() ? Released.LATEST.prefix() : List.<String>of();
        var folder = Files.createDirectories(results.resolve("data"));
        var hosts = new Hosts(folder, schedule.nodes() + 1, tools);
        SeaweedFs store = null;
        try {
            hosts.powerOn();
            var settings = new ArrayList<>(List.of("log.cleaner.dedupe.buffer.size=4MiB"));
            if (tools.contains(Tool.SEAWEEDFS)) {
                store = SeaweedFs.start(folder.resolve("store"), hosts.sharedAddress());
                store.settings().forEach((key, value) -> settings.add(key + "=" + value));
            } else {
                settings.add("archive.url=" + folder.resolve("store"));
            }
            var cluster = new FullCluster(folder, hosts, release, settings);
            return new Stage(folder, hosts, store, cluster, new Nodes(cluster, schedule.nodes(), results));
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            try (hosts;
                    var _ = store) {
                throw e;
            }
        }
    }

    private Stage(Path folder, Hosts hosts, @Nullable SeaweedFs store, FullCluster cluster, Nodes nodes) {
        this.folder = folder;
        this.hosts = hosts;
        this.store = store;
        this.cluster = cluster;
        this.nodes = nodes;
        this.operator =
                cluster.superUser().requestTimeout(Duration.ofSeconds(12)).build();
    }

    /// Starts the nodes, and returns the cluster as the workloads see it.
    Target start() throws Exception {
        for (var id : nodes.permanent()) {
            nodes.launch(id);
        }
        awaitHealth();
        cluster.administer();
        cluster.command(
                "acl add --role " + FullCluster.ROLE + " --operation all:topic:load-* --operation all:group:load-*");
        var kafka = nodes.permanent().stream()
                .map(id -> hosts.address(id) + ":" + FullCluster.KAFKA_PORT)
                .collect(Collectors.joining(","));
        // The token outlasts every step of a clock.
        var token = cluster.operator().admin().access().createToken(FullCluster.USER, Duration.ofDays(365), "loads");
        return new Target(
                String.join(",", cluster.servers().addresses()),
                kafka,
                cluster.authority(),
                FullCluster.USER,
                FullCluster.PASSWORD,
                token.text(),
                FullCluster.NODES,
                true);
    }

    SeaweedFs store() {
        return Objects.requireNonNull(store);
    }

    /// Returns a path for files outside all hosts.
    Path scratch(String name) {
        return folder.resolve(name);
    }

    List<String> problems() {
        return operator.admin().checkHealth().stream()
                .filter(problem -> !problem.kind().equals(PAST_PROBLEM))
                .map(problem -> problem.kind() + ": " + problem.message())
                .toList();
    }

    void awaitHealth() throws Exception {
        for (var id : nodes.members()) {
            nodes.awaitReady(id);
        }
        until("the cluster is healthy", () -> {
            var problems = problems();
            if (!problems.isEmpty()) {
                throw new IOException(problems.toString());
            }
            return true;
        });
    }

    @Override
    public void close() throws IOException {
        try (hosts;
                var _ = store;
                cluster;
                operator) {
            nodes.saveLogs();
            for (var pid : nodes.pids()) {
                hosts.cleanUpAfter(pid);
            }
        }
    }
}
