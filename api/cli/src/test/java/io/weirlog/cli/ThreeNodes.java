package io.weirlog.cli;

import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.node.Node;
import io.weirlog.testing.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster of three real nodes in this process, each of which can be stopped.
final class ThreeNodes implements AutoCloseable {
    private static final int NODES = 3;

    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Map<Integer, ConfigSources> configs = new TreeMap<>();

    private ThreeNodes() {}

    static ThreeNodes start(Path folder) {
        var ports = IntStream.range(0, NODES)
                .mapToObj(node -> new int[] {FreePorts.next(), FreePorts.next()})
                .toList();
        var quorum = IntStream.range(0, NODES)
                .mapToObj(i -> (i + 1) + "@127.0.0.1:" + ports.get(i)[0] + ":" + ports.get(i)[1])
                .collect(Collectors.joining(","));
        var cluster = new ThreeNodes();
        var starting = new ArrayList<CompletableFuture<Node>>();
        for (int id = 1; id <= NODES; id++) {
            var sources = ConfigSources.NONE
                    .withFlag(ConfigKeys.NODE_ID, Integer.toString(id))
                    .withFlag(ConfigKeys.ROLES, "broker,controller")
                    .withFlag(ConfigKeys.CLUSTER_ID, "three-nodes")
                    .withFlag(ConfigKeys.DATA_DIR, folder.resolve("node-" + id).toString())
                    .withFlag(ConfigKeys.CLIENT_HOST, "127.0.0.1")
                    .withFlag(ConfigKeys.CLIENT_PORT, Integer.toString(FreePorts.next()))
                    .withFlag(ConfigKeys.RAFT_PORT, Integer.toString(ports.get(id - 1)[0]))
                    .withFlag(ConfigKeys.INTERNAL_PORT, Integer.toString(ports.get(id - 1)[1]))
                    .withFlag(ConfigKeys.HTTP_PORT, "off")
                    .withFlag(ConfigKeys.CONTROLLER_QUORUM, quorum);
            cluster.configs.put(id, sources);
            starting.add(started(config(sources)));
        }
        for (int id = 1; id <= NODES; id++) {
            cluster.nodes.put(id, starting.get(id - 1).join());
        }
        return cluster;
    }

    private static NodeConfig config(ConfigSources sources) {
        return switch (NodeConfigLoader.load(sources)) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems);
        };
    }

    private static CompletableFuture<Node> started(NodeConfig config) {
        var started = new CompletableFuture<Node>();
        Thread.ofPlatform().start(() -> {
            try {
                started.complete(Node.start(config));
            } catch (Exception e) {
                started.completeExceptionally(e);
            }
        });
        return started;
    }

    private Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    String address(int id) {
        return node(id).clientAddress();
    }

    int port(int id) {
        return node(id).clientPort();
    }

    void stop(int id) {
        node(id).close();
    }

    /// Stops a node, and starts it at the same ports with one more setting than it first had.
    void restart(int id, ConfigKey<?> key, String value) {
        stop(id);
        var sources = Objects.requireNonNull(configs.get(id)).withFlag(key, value);
        nodes.put(id, started(config(sources)).join());
    }

    @Override
    public void close() {
        CompletableFuture.allOf(nodes.values().stream()
                        .map(node -> CompletableFuture.runAsync(
                                node::close, task -> Thread.ofPlatform().start(task)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
