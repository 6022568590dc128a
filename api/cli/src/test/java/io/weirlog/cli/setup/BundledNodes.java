package io.weirlog.cli.setup;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.cli.Console;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.node.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the nodes of a folder in this process. They have the same ports, and node N has the address 127.0.0.N.
final class BundledNodes implements AutoCloseable {
    private static final int START_SECONDS_MAX = 120;

    private final Path root;
    private final Path cluster;
    private final Map<String, Integer> ports = Stream.of("client", "internal", "raft", "http", "kafka")
            .collect(Collectors.toMap(name -> name, _ -> FreePorts.next()));
    private final Map<Integer, Future<Node>> running = new TreeMap<>();
    private final ExecutorService starts = Executors.newCachedThreadPool();

    BundledNodes(Path root, Path cluster) {
        this.root = root;
        this.cluster = cluster;
    }

    static String host(int node) {
        return "127.0.0." + node;
    }

    String address(int node, String port) {
        return host(node) + ":" + ports.get(port);
    }

    /// Returns the options of `cluster init` that suit a busy machine.
    String options() {
        return "-c disk.timeout.ms=60000 -c tls.reload.interval=50ms -c balance.disk.percent=100 -c shards=1"
                + ports.entrySet().stream()
                        .map(port -> " -c " + port.getKey() + ".port=" + port.getValue())
                        .collect(Collectors.joining());
    }

    Path home(int node) {
        return root.resolve("node-" + node);
    }

    void unpack(int... nodes) {
        for (int node : nodes) {
            var bundle = cluster.resolve(host(node) + ".bundle").toString();
            SetupBase.succeeds(
                    Console.run("cluster", "unpack", bundle, "--to", home(node).toString()));
        }
    }

    String pack(int node) {
        return SetupBase.succeeds(
                        Console.run("cluster", "pack", "--from", home(node).toString()))
                .out();
    }

    /// Unpacks a node's bundle and begins its start.
    void launch(int node) {
        unpack(node);
        var flags = Stream.of("client.host", "internal.host")
                .map(key -> new ConfigSources.Flag(key, host(node), key))
                .toList();
        var sources = new ConfigSources(Optional.of(home(node).resolve("weirlog.yaml")), Map.of(), flags, Map.of());
        var config = assertInstanceOf(ConfigResult.Valid.class, NodeConfigLoader.load(sources))
                .config();
        var protocols = ServiceLoader.load(ClientPort.class).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
        running.put(node, starts.submit(() -> Node.start(config, protocols)));
    }

    void start(int... nodes) throws Exception {
        for (int node : nodes) {
            launch(node);
        }
        awaitStarts();
    }

    void awaitStarts() throws Exception {
        for (var node : running.values()) {
            node.get(START_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    void stop(int node) throws Exception {
        Optional.ofNullable(running.remove(node))
                .orElseThrow()
                .get(START_SECONDS_MAX, TimeUnit.SECONDS)
                .close();
    }

    @Override
    public void close() {
        starts.shutdownNow();
        starts.close();
        List.copyOf(running.values()).parallelStream()
                .filter(node -> node.state() == Future.State.SUCCESS)
                .forEach(node -> node.resultNow().close());
    }
}
