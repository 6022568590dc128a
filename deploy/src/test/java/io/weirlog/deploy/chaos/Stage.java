package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.until;

import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.archive.Checkpoints;
import io.weirlog.deploy.archive.SeaweedFs;
import io.weirlog.deploy.chaos.load.Target;
import io.weirlog.deploy.installed.InstalledCluster;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The installed cluster of a run, with its hosts and its store. Timeouts have their defaults, so outages are those of
/// users.
final class Stage implements AutoCloseable {
    /// The number of controllers, which are the first nodes, and of each partition's replicas.
    static final int CONTROLLERS = 3;

    static final int KAFKA_PORT = 9092;

    /// The workloads log in as a user who has quotas, and rights only through a role.
    private static final String USER = "shop";

    private static final String PASSWORD = "correct-horse";

    private static final List<String> ADMINISTRATION = List.of(
            "role create programs",
            "role grant programs " + USER,
            "acl add --role programs --read * --write * --group * --transactional-id *"
                    + " --operation all:topic:load-* --operation all:group:load-*",
            "quota set --user " + USER + " --write 10MB --read 50MB --requests 5000 --connections 200",
            "quota set --topics made-* --partitions 5000 --stored 1GB",
            "config set balance.auto=true scrub.interval=15s");

    /// The intervals are short, so that compaction and the archive work many times in a run.
    private static final List<String> SETTINGS = List.of(
            "topic.defaults.remote.storage.enable=true",
            "data.dirs=" + String.join(",", Hosts.DISKS),
            "auth.trail.file=" + Hosts.TRAIL_DIR + "/trail",
            "group.initial.rebalance.delay.ms=0",
            "log.cleaner.backoff.ms=1000",
            "log.cleaner.dedupe.buffer.size=4MiB",
            "archive.interval.ms=5000",
            "archive.checkpoint.interval.ms=5000");

    /// Health reports this for ten minutes after faults that are over.
    private static final String PAST_PROBLEM = "FLAPPING_REPLICAS";

    final InstalledCluster cluster;
    final Hosts hosts;
    final Nodes nodes;

    private final Path results;
    private final Schedule schedule;
    private final Set<Tool> tools;
    private volatile @Nullable SeaweedFs store;
    private volatile @Nullable WeirlogClient operator;
    private volatile @Nullable WeirlogClient patientOperator;

    /// Builds the programs and the network, but starts nothing. The nodes' logs go to `results`, and all data to its
    /// folder `data`.
    Stage(Path results, Schedule schedule, Set<Tool> tools) throws IOException, InterruptedException {
        this.results = results;
        this.schedule = schedule;
        this.tools = tools;
        var folder = Files.createDirectories(results.resolve("data"));
        this.cluster = new InstalledCluster(folder, schedule.nodes() + 1);
        try {
            var programs = Programs.prepare(cluster.hosts().unpacked(), folder, schedule.upgradesNext());
            this.hosts = new Hosts(folder, cluster, programs, tools);
            this.nodes = new Nodes(cluster, hosts, programs, schedule.nodes());
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /// Installs the nodes, and returns the cluster as the workloads see it.
    Target start() throws Exception {
        for (var id = 1; id <= nodes.spare(); id++) {
            hosts.provide(id);
        }
        var options = new ArrayList<>(List.of("--kafka", "--schemas"));
        options.addAll(startStore());
        SETTINGS.forEach(setting -> options.addAll(List.of("-c", setting)));
        if (schedule.upgradesNext()) {
            // The release keeps the promises that the judge checks only with this key.
            options.addAll(List.of("-c", "cluster.defaults=safe"));
        }
        nodes.found(options);
        var administrator = cluster.adminToken();
        operator = client(addresses())
                .token(administrator)
                .requestTimeout(Duration.ofSeconds(12))
                .build();
        patientOperator = client(addresses())
                .token(administrator)
                .requestTimeout(Duration.ofSeconds(60))
                .build();
        awaitHealth();
        var token = administer();
        var kafka = nodes.permanent().stream()
                .map(id -> hosts.address(id) + ":" + KAFKA_PORT)
                .collect(Collectors.joining(","));
        return new Target(String.join(",", addresses()), kafka, authority(), USER, PASSWORD, token, CONTROLLERS, true);
    }

    /// Returns the options of `cluster init` that lead to the store.
    private List<String> startStore() throws IOException, InterruptedException {
        if (!tools.contains(Tool.SEAWEEDFS)) {
            return List.of("--archive", "/mnt/archive");
        }
        store = SeaweedFs.start(scratch("store"), hosts.network().bridgeAddress());
        var options = new ArrayList<String>();
        store().settings()
                .forEach((key, value) ->
                        options.addAll(List.of(key.endsWith(".file") ? "--file" : "-c", key + "=" + value)));
        return options;
    }

    /// Returns a token of the workloads' user, which outlasts every step of a clock.
    private String administer() {
        var access = patientOperator().admin().access();
        access.createUser(USER, PASSWORD.toCharArray());
        ADMINISTRATION.forEach(line -> cluster.command(line).success());
        Checkpoints.awaitStore(patientOperator());
        return access.createToken(USER, Duration.ofDays(365), "loads").text();
    }

    /// It gives a call up soon, because the node that it asks may be cut off.
    WeirlogClient operator() {
        return Objects.requireNonNull(operator);
    }

    WeirlogClient patientOperator() {
        return Objects.requireNonNull(patientOperator);
    }

    /// Returns a client without a login.
    WeirlogClient.Builder client(List<String> addresses) {
        return WeirlogClient.builder().bootstrap(addresses).tls(TlsOptions.trusting(authority()));
    }

    Path authority() {
        return cluster.file("ca.crt");
    }

    String address(int id) {
        return hosts.address(id) + ":7171";
    }

    /// Returns the addresses at which clients begin.
    List<String> addresses() {
        return IntStream.rangeClosed(1, CONTROLLERS).mapToObj(this::address).toList();
    }

    SeaweedFs store() {
        return Objects.requireNonNull(store);
    }

    /// Returns a path for files outside all hosts.
    Path scratch(String name) {
        return results.resolve("data").resolve(name);
    }

    List<String> problems() {
        return operator().admin().checkHealth().stream()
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
        try (cluster;
                hosts;
                var _ = store;
                var _ = patientOperator;
                var _ = operator) {
            nodes.saveLogs(results);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the nodes' logs were not saved");
        }
    }
}
