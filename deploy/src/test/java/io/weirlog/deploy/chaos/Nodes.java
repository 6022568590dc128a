package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.ensure;
import static io.weirlog.deploy.chaos.Patience.until;

import io.weirlog.deploy.installed.InstalledCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/// The services of the nodes, which a fault and an operation may want at the same time. Each first claims them.
///
/// systemd restarts a node that ends by itself. So each start notes its process, and any other process fails the run.
final class Nodes {
    interface Action {
        void run() throws Exception;
    }

    private static final class Start {
        final Instant at;
        final ProcessHandle process;
        volatile boolean isReady;

        Start(Instant at, ProcessHandle process) {
            this.at = at;
            this.process = process;
        }
    }

    private final InstalledCluster cluster;
    private final Hosts hosts;
    private final Programs programs;
    private final List<Integer> permanent;
    private final List<ReentrantLock> claims;
    /// The last start of each node that should run.
    private final NavigableMap<Integer, Start> starts = new ConcurrentSkipListMap<>();

    Nodes(InstalledCluster cluster, Hosts hosts, Programs programs, int count) {
        this.cluster = cluster;
        this.hosts = hosts;
        this.programs = programs;
        this.permanent = IntStream.rangeClosed(1, count).boxed().toList();
        this.claims = IntStream.rangeClosed(0, spare())
                .mapToObj(_ -> new ReentrantLock(true))
                .toList();
    }

    List<Integer> permanent() {
        return permanent;
    }

    /// Returns the id of the broker that joins for a while.
    int spare() {
        return permanent.size() + 1;
    }

    /// Returns the nodes that should run.
    List<Integer> members() {
        return List.copyOf(starts.keySet());
    }

    /// Returns a node as `cluster init` takes it.
    String argument(int id) {
        return hosts.address(id) + "=rack-" + rack(id);
    }

    /// Six nodes share three racks, with one controller in each. Fewer nodes have a rack each.
    private int rack(int id) {
        return permanent.size() == Schedule.NODES_IN_THREE_RACKS ? (id - 1) % Stage.CONTROLLERS + 1 : id;
    }

    /// Returns the permanent nodes of this node's rack.
    List<Integer> rackOf(int id) {
        return permanent.stream().filter(other -> rack(other) == rack(id)).toList();
    }

    void claim(int id, Action action) throws Exception {
        claims.get(id).lock();
        try {
            action.run();
        } finally {
            claims.get(id).unlock();
        }
    }

    /// An operation claims one node at a time, so this cannot deadlock.
    void claimAll(Action action) throws Exception {
        claims.forEach(ReentrantLock::lock);
        try {
            action.run();
        } finally {
            claims.forEach(ReentrantLock::unlock);
        }
    }

    /// Writes the bundles of the permanent nodes, and installs them all at once.
    void found(List<String> options) throws Exception {
        var arguments = new ArrayList<>(permanent.stream().map(this::argument).toList());
        arguments.addAll(options);
        programs.foundCluster(cluster.file(""), arguments);
        var installs = permanent.stream().<Callable<Integer>>map(id -> () -> {
            startBy(id, () -> installBundle(id, programs.first()));
            return id;
        });
        try (var threads = Executors.newCachedThreadPool()) {
            for (var install : threads.invokeAll(installs.toList())) {
                install.get();
            }
        }
    }

    /// Writes and installs the bundle of a further broker. `install` fails while the store is away, and is repeated.
    void add(int id) throws Exception {
        cluster.init(argument(id));
        startBy(id, () -> ensure("node " + id + " is installed", () -> installBundle(id, programs.current())));
    }

    /// Installs the present bundle of a running node, which must not restart it.
    void reinstall(int id) throws IOException, InterruptedException {
        requireAlive(id);
        installBundle(id, programs.current());
        requireAlive(id);
    }

    private void installBundle(int id, Path program) throws IOException, InterruptedException {
        var bundle = Files.readString(cluster.file(hosts.address(id) + ".bundle"));
        try (var run = cluster.hosts().startOn(id, "sudo " + Programs.installer(program) + " -")) {
            if (run.input(bundle).exitCode(Patience.MAX.toSeconds()) != 0) {
                throw new IOException("install failed on node " + id + ": " + run.output());
            }
        }
    }

    /// Makes the later starts of a stopped node run this version.
    void upgrade(int id) throws InterruptedException {
        hosts.sudo(id, Programs.installer(programs.current()));
    }

    void launch(int id) throws Exception {
        startBy(id, () -> cluster.start(id));
    }

    /// The service starts with its machine.
    void boot(int id) throws Exception {
        startBy(id, () -> hosts.powerOn(id));
    }

    private void startBy(int id, Action action) throws Exception {
        var at = Instant.now();
        action.run();
        var process = cluster.awaitProcess(id);
        if (!property(id, "NRestarts").equals("0")) {
            throw endedByItself(id);
        }
        starts.put(id, new Start(at, process));
    }

    private String property(int id, String name) throws InterruptedException {
        return hosts.sudo(id, "systemctl show --value -p " + name + " weirlog").getFirst();
    }

    /// Returns the id that the real machine has for the node's process.
    long pid(int id) {
        requireAlive(id);
        return start(id).process.pid();
    }

    private Start start(int id) {
        return Objects.requireNonNull(starts.get(id));
    }

    void pause(int id) throws InterruptedException {
        Hosts.run("kill", "-STOP", pid(id));
    }

    void resume(int id) throws InterruptedException {
        Hosts.run("kill", "-CONT", pid(id));
    }

    void kill(int id) throws InterruptedException {
        requireAlive(id);
        cluster.kill(id);
    }

    void cutPower(int id) throws InterruptedException {
        requireAlive(id);
        hosts.cutPower(id);
    }

    void stop(int id) throws InterruptedException {
        requireAlive(id);
        cluster.stop(id);
        var result = property(id, "Result");
        if (!result.equals("success")) {
            throw new IllegalStateException(
                    "node " + id + " stopped with the result " + result + " " + property(id, "ExecMainStatus"));
        }
    }

    private void requireAlive(int id) {
        if (!start(id).process.isAlive()) {
            throw endedByItself(id);
        }
    }

    private static IllegalStateException endedByItself(int id) {
        return new IllegalStateException("node " + id + " has ended by itself");
    }

    void retire(int id) throws InterruptedException {
        stop(id);
        starts.remove(id);
    }

    /// Fails at once if the node ends by itself. Whoever ends a node launches it again under the same claim.
    void awaitReady(int id) throws Exception {
        until("node " + id + " is ready", () -> {
            claim(id, () -> requireAlive(id));
            var start = start(id);
            if (!start.isReady) {
                var since = "@%d.%06d".formatted(start.at.getEpochSecond(), start.at.getNano() / 1000);
                start.isReady = log(id, "--since", since).stream().anyMatch(line -> line.startsWith("ready "));
            }
            return start.isReady;
        });
    }

    void saveLogs(Path folder) throws IOException, InterruptedException {
        for (var id = 1; id <= spare(); id++) {
            Files.write(folder.resolve("node-" + id + ".log"), log(id, "--output", "short-precise", "--utc"));
        }
    }

    private List<String> log(int id, String... arguments) throws InterruptedException {
        try (var run = cluster.hosts().journal(id, arguments)) {
            var _ = run.exitCode();
            return run.lines();
        }
    }
}
