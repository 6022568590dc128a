package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;

import io.weirlog.client.ControllersDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Run;
import io.weirlog.server.config.AdvertisedHosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The nodes of one cluster, each a `weirlog server` process with both roles.
public final class ServerProcesses implements AutoCloseable {
    private static final int CLIENT_PORT = 7171;

    private final Path folder;
    private final int count;
    private final IntFunction<String> hosts;
    private final IntFunction<List<String>> prefixes;
    private final List<String> settings;
    private final Map<Integer, Run> running = new ConcurrentSkipListMap<>();

    /// @param hosts the address of each node, from 1 on
    /// @param prefixes what runs a command on the node's host
    /// @param settings more settings of each node, `key=value`
    public ServerProcesses(
            Path folder,
            int count,
            IntFunction<String> hosts,
            IntFunction<List<String>> prefixes,
            List<String> settings) {
        this.folder = folder;
        this.count = count;
        this.hosts = hosts;
        this.prefixes = prefixes;
        this.settings = List.copyOf(settings);
    }

    /// Returns nodes with loopback addresses of their own, and without HTTP ports unless the settings name one.
    public static ServerProcesses onLoopback(Path folder, int count, String... settings) {
        var network = "127.71." + Networks.claim() + ".";
        var all = Stream.concat(Stream.of("http.port=off"), Stream.of(settings));
        return new ServerProcesses(folder, count, id -> network + id, _ -> List.of(), all.toList());
    }

    public void startAll() throws InterruptedException {
        startEach(this::launch, all().toArray());
    }

    /// Launches all these nodes before it waits for the first, which may need the others.
    public void startEach(IntConsumer launch, int... ids) throws InterruptedException {
        IntStream.of(ids).forEach(launch);
        awaitReady(ids);
    }

    /// @param more settings for this start only, `key=value`
    public void start(int id, String... more) throws InterruptedException {
        launch(id, all(), more);
        awaitReady(id);
    }

    /// Starts a node that may not become ready.
    public Run launch(int id) {
        return launch(id, all());
    }

    /// Starts a node that knows of these controllers. It forms the quorum with them if it is one of them itself, and
    /// waits to be added to them otherwise. Without controllers it has no `controller.quorum`.
    Run launchKnowing(int id, int... controllers) {
        return launch(id, IntStream.of(controllers));
    }

    /// Starts the only controller, which keeps no partitions.
    Run launchController(int id) {
        return launch(id, IntStream.of(id), "roles=controller");
    }

    /// Starts a node that is no controller, or none any more, and follows this one.
    Run launchBroker(int id, int controller) {
        return launch(id, IntStream.of(controller), "roles=broker");
    }

    /// Starts a node of a cluster that has these controllers, as the chart does: it is one of them, or a mere
    /// broker.
    public Run launchAmong(int id, int... controllers) {
        boolean own = IntStream.of(controllers).anyMatch(one -> one == id);
        return launch(id, IntStream.of(controllers), "roles=" + (own ? "broker,controller" : "broker"));
    }

    /// Starts a node where the controllers keep no partitions: it is one of them, or a mere broker.
    Run launchApart(int id, int... controllers) {
        boolean own = IntStream.of(controllers).anyMatch(one -> one == id);
        return launch(id, IntStream.of(controllers), "roles=" + (own ? "controller" : "broker"));
    }

    private IntStream all() {
        return IntStream.rangeClosed(1, count);
    }

    private Run launch(int id, IntStream controllers, String... more) {
        var quorum =
                controllers.mapToObj(node -> node + "@" + hosts.apply(node)).collect(Collectors.joining(","));
        var all = new ArrayList<>(List.of(
                "node.id=" + id,
                "cluster.id=processes",
                "data.dir=" + dataDir(id),
                "client.host=" + hosts.apply(id),
                "client.port=" + CLIENT_PORT,
                "internal.host=" + hosts.apply(id)));
        if (!quorum.isEmpty()) {
            all.add("controller.quorum=" + quorum);
        }
        if (!AdvertisedHosts.isLoopback(hosts.apply(id))) {
            all.add("auth.mode=off");
        }
        all.addAll(settings);
        all.addAll(List.of(more));
        var builder = Run.serverBuilder(all);
        builder.command().addAll(0, prefixes.apply(id));
        builder.environment().put("WEIRLOG_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        var run = Run.of(builder);
        running.put(id, run);
        return run;
    }

    public void awaitReady(int... ids) throws InterruptedException {
        for (var id : ids) {
            run(id).awaitReady();
        }
    }

    public void kill(int... ids) throws InterruptedException {
        for (var id : ids) {
            run(id).kill();
        }
    }

    public void killAll() throws InterruptedException {
        for (var run : running.values()) {
            run.kill();
        }
    }

    /// Returns the output of each node's latest process.
    public String output() {
        return running.keySet().stream()
                .map(id -> "node " + id + ":\n" + run(id).output())
                .collect(Collectors.joining("\n"));
    }

    public Run run(int id) {
        return Objects.requireNonNull(running.get(id), () -> "node " + id + " was not started");
    }

    void pause(int id) throws InterruptedException {
        run(id).pause();
    }

    void resume(int id) throws InterruptedException {
        run(id).resume();
    }

    String host(int id) {
        return hosts.apply(id);
    }

    public Path dataDir(int id) {
        return folder.resolve("node-" + id);
    }

    public String address(int id) {
        return hosts.apply(id) + ":" + CLIENT_PORT;
    }

    public List<String> addresses() {
        return all().mapToObj(this::address).toList();
    }

    /// Returns a new client that knows all nodes.
    public WeirlogClient client() {
        return WeirlogClient.builder().bootstrap(addresses()).build();
    }

    public WeirlogClient client(Duration requestTimeout) {
        return WeirlogClient.builder()
                .bootstrap(addresses())
                .requestTimeout(requestTimeout)
                .build();
    }

    /// Returns whether every node is an in-sync replica of each partition of these topics.
    public boolean areInSync(WeirlogClient client, String... topics) {
        return Stream.of(topics)
                .flatMap(topic -> client.admin().describeTopic(topic).partitions().stream())
                .allMatch(partition -> partition.inSyncReplicas().size() == count);
    }

    int activeController() {
        return awaitControllers().active().orElseThrow().value();
    }

    List<Integer> voters() {
        return awaitControllers().controllers().stream()
                .filter(controller -> !controller.joining())
                .map(controller -> controller.node().value())
                .sorted()
                .toList();
    }

    private ControllersDescription awaitControllers() {
        try (var client = client(Duration.ofSeconds(5))) {
            return eventually(
                    () -> client.controllers().describe(),
                    found -> found.active().isPresent());
        }
    }

    /// Stops all nodes properly.
    public void stopAll() throws InterruptedException {
        running.values().forEach(Run::terminate);
        for (var run : running.values()) {
            run.exitCode();
        }
    }

    @Override
    public void close() {
        running.values().forEach(Run::close);
    }
}
