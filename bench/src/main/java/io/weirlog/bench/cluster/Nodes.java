package io.weirlog.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Nodes of one cluster, numbered from 1 on. Each is a process, unless they [#shareJvm].
public abstract class Nodes implements AutoCloseable {
    /// This is the heap of a JVM that all nodes share.
    static final String SHARED_HEAP = "1500m";

    private static final Polling DELETION = new Polling(120, 20);
    private static final long COMMAND_SECONDS_MAX = 300;

    private final Path folder;
    private final int count;
    private final int portsEach;
    private final List<Integer> ports;
    private final TreeMap<Integer, NodeProcess> running = new TreeMap<>();
    private final Map<Integer, Map<String, String>> ownSettings = new TreeMap<>();
    private final Map<Integer, Map<String, String>> environments = new TreeMap<>();
    private final List<DelayProxy> proxies = new ArrayList<>();
    private Optional<Network> network = Optional.empty();
    private final List<SlowDisk> watchedDisks = new ArrayList<>();
    private int directoriesEach = 1;
    private boolean sharesJvm;

    Nodes(Path folder, int count, int portsEach) throws IOException {
        this.folder = folder;
        this.count = count;
        this.portsEach = portsEach;
        this.ports = Ports.free(portsEach * count);
    }

    /// @param which counts a node's ports from 0
    final int port(int id, int which) {
        return ports.get(portsEach * (id - 1) + which);
    }

    /// Gives each node a host of its own. This must precede the first start.
    public final void placeIn(Network hosts) {
        network = Optional.of(hosts);
    }

    final String host(int id) {
        return network.map(hosts -> hosts.address(id)).orElse("127.0.0.1");
    }

    /// Gives the nodes TLS, logins and racks. This must follow any [#placeIn], and precede the first start.
    public void secureWith(ClusterFolder cluster) throws IOException {
        throw new UnsupportedOperationException("these nodes have no logins");
    }

    /// Lets all nodes run in one JVM, which compiles their code only once. No node can then be stopped alone. This must
    /// precede the first start.
    public final void shareJvm() {
        sharesJvm = true;
    }

    final boolean sharesJvm() {
        return sharesJvm;
    }

    /// Prepares for [#syncs] and [#delaySyncs]. This must follow any [#shareJvm], and precede the first start.
    public final void watchSyncs() throws IOException, InterruptedException {
        for (var id = 1; id <= (sharesJvm ? 1 : count); id++) {
            watchedDisks.add(new SlowDisk(this, id, ""));
        }
    }

    /// Returns the number of syncs that all nodes have made.
    public final long syncs() throws IOException {
        var syncs = 0L;
        for (var disk : watchedDisks) {
            syncs += disk.syncs();
        }
        return syncs;
    }

    /// Adds this time to each further sync of every node.
    public final void delaySyncs(Duration delay) throws IOException {
        for (var disk : watchedDisks) {
            disk.delaySyncs(delay);
        }
    }

    /// Puts a node's main directory on this file system. This must precede the first start.
    public final void placeData(int id, Path disk) throws IOException {
        Files.createSymbolicLink(folder.resolve("node-" + id), Files.createTempDirectory(disk, "node"));
    }

    public abstract void startAll() throws IOException, InterruptedException;

    /// Starts a node, and does not wait for it.
    public abstract void launch(int id) throws IOException;

    /// Starts a node that was stopped or killed.
    public void start(int id) throws IOException, InterruptedException {
        launch(id);
    }

    /// Returns a node's client address.
    public abstract String address(int id);

    /// Returns the settings that a Kafka client needs to connect.
    public Map<String, Object> kafkaClientConfig() {
        throw new UnsupportedOperationException("these nodes do not speak Kafka's protocol");
    }

    /// Gives each node this many data directories, on the same disk. This must precede the first start.
    public final void useDirectories(int each) {
        directoriesEach = each;
    }

    /// Returns a node's directories for partitions, separated by commas. The first is its main directory.
    final String directories(int id) {
        return IntStream.rangeClosed(1, directoriesEach)
                .mapToObj(number -> folder.resolve("node-" + id + (number == 1 ? "" : "-disk-" + number))
                        .toString())
                .collect(Collectors.joining(","));
    }

    /// Puts proxies before a node's ports for clients, and returns them. This must precede the first start.
    public List<DelayProxy> delayClients(int id, Duration roundTrip) throws IOException {
        throw new UnsupportedOperationException("these nodes advertise no address");
    }

    /// Puts a proxy before a node's port for replication. This must precede the first start.
    public void delayPeers(int id, Duration roundTrip) throws IOException {
        throw new UnsupportedOperationException("these nodes do not replicate");
    }

    final DelayProxy proxy(int port, Duration roundTrip) throws IOException {
        proxies.add(new DelayProxy(port, roundTrip));
        return proxies.getLast();
    }

    /// Gives one node a setting that overrides all others. This must precede the first start.
    public final void configure(int id, String key, String value) {
        ownSettings(id).put(key, value);
    }

    final Map<String, String> ownSettings(int id) {
        return ownSettings.computeIfAbsent(id, _ -> new TreeMap<>());
    }

    public final void setEnvironment(int id, Map<String, String> variables) {
        environments.put(id, variables);
    }

    /// Syncs the files of a node whose paths end in a match of the glob, and drops them from the page cache.
    public final void evict(int id, String glob) throws IOException, InterruptedException {
        var data = folder.resolve("node-" + id).toString();
        var command =
                new ArrayList<>(List.of("find", data, "-ignore_readdir_race", "-type", "f", "-path", "*/" + glob));
        command.addAll(
                List.of("-exec", "dd", "of={}", "oflag=nocache", "conv=nocreat,notrunc,fdatasync", "count=0", ";"));
        NodeProcess.start(command, Map.of(), folder.resolve("evict.out")).awaitEnd(COMMAND_SECONDS_MAX);
    }

    /// The addresses of all nodes, separated by commas.
    public final String addresses() {
        return IntStream.rangeClosed(1, count).mapToObj(this::address).collect(Collectors.joining(","));
    }

    public final int count() {
        return count;
    }

    /// Returns the parent of the nodes' data directories.
    final Path folder() {
        return folder;
    }

    final void launch(int id, List<String> command, Map<String, String> environment) throws IOException {
        var all = new TreeMap<>(environment);
        all.putAll(environments.getOrDefault(id, Map.of()));
        var placed = network.map(hosts -> hosts.on(id, command)).orElse(command);
        running.put(id, NodeProcess.start(placed, all, folder.resolve("node-" + id + ".out")));
    }

    /// Starts all nodes in one [SharedJvm].
    ///
    /// @param java the command up to its main class
    /// @param arguments returns the arguments that a node's `main` gets
    final void launchShared(
            List<String> java, String main, IntFunction<List<String>> arguments, Map<String, String> environment)
            throws IOException {
        var command = new ArrayList<>(java);
        command.addAll(List.of(SharedJvm.class.getName(), main));
        IntStream.rangeClosed(1, count).forEach(id -> command.add(String.join("\n", arguments.apply(id))));
        launch(1, command, environment);
    }

    public final List<NodeProcess> processes() {
        return List.copyOf(running.values());
    }

    public final NodeProcess process(int id) {
        return Optional.ofNullable(running.get(id)).orElseThrow();
    }

    /// Returns the total CPU time of the running nodes.
    public final Duration cpu() {
        return running.values().stream().map(NodeProcess::cpu).reduce(Duration.ZERO, Duration::plus);
    }

    /// Returns the part of [#cpu] that the JIT compilers' threads have used.
    public final Duration compilersCpu() {
        return running.values().stream().map(NodeProcess::compilersCpu).reduce(Duration.ZERO, Duration::plus);
    }

    /// Lets the compilers run only on an idle processor, so that those of one cluster do not slow another's turn.
    /// That includes the compilers of this process, which runs the clients.
    public final void idleCompilers() throws IOException, InterruptedException {
        for (var thread : compilers().keySet()) {
            var command = List.of("chrt", "--idle", "--pid", "0", thread);
            NodeProcess.start(command, Map.of(), folder.resolve("chrt.out")).awaitEnd(COMMAND_SECONDS_MAX);
        }
    }

    private Map<String, Long> compilers() {
        var all = new TreeMap<>(ThreadUse.compilersOf(Path.of("/proc/self")));
        running.values().forEach(node -> all.putAll(ThreadUse.compilersOf(node.procFolder())));
        return all;
    }

    /// Returns the bytes that all running nodes have allocated on their heaps.
    public final long allocatedBytes() throws IOException {
        var bytes = 0L;
        for (var node : running.values()) {
            bytes += node.allocatedBytes();
        }
        return bytes;
    }

    /// Returns the resident memory of all running nodes.
    public final long residentBytes() throws IOException {
        var bytes = 0L;
        for (var node : running.values()) {
            bytes += node.residentBytes();
        }
        return bytes;
    }

    /// Waits until the nodes have deleted all partitions of a topic.
    public final void awaitGone(String topic) throws IOException, InterruptedException {
        DELETION.until("the files of " + topic + " are deleted", () -> !mayHave(topic));
    }

    private boolean mayHave(String topic) throws IOException {
        try (var paths = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            return paths.anyMatch(path -> String.valueOf(path.getFileName()).startsWith(topic + "-"));
        } catch (UncheckedIOException e) {
            return true; // A file was deleted during the scan.
        }
    }

    @Override
    public final void close() {
        running.values().forEach(NodeProcess::kill);
        proxies.forEach(DelayProxy::close);
    }
}
