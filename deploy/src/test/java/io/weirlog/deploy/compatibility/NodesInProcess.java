package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.node.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Nodes of this version in the test's process, on the folders and at the addresses that [ServerProcesses] had.
final class NodesInProcess implements AutoCloseable {
    /// Voters need each other to start and to stop.
    private static final Executor THREAD_EACH =
            task -> Thread.ofPlatform().daemon().start(task);

    private final List<CompletableFuture<Node>> nodes = new ArrayList<>();

    /// Begins to start them.
    ///
    /// @param hosts the address of each node, from 1 on
    /// @param settings more settings of each node, `key=value`
    NodesInProcess(Path folder, int count, IntFunction<String> hosts, List<String> settings) {
        var quorum = IntStream.rangeClosed(1, count)
                .mapToObj(id -> id + "@" + hosts.apply(id))
                .collect(Collectors.joining(","));
        for (int id = 1; id <= count; id++) {
            var all = new ArrayList<>(List.of(
                    "node.id=" + id,
                    "cluster.id=processes",
                    "data.dir=" + folder.resolve("node-" + id),
                    "client.host=" + hosts.apply(id),
                    "internal.host=" + hosts.apply(id),
                    "controller.quorum=" + quorum));
            all.addAll(settings);
            var config = config(all);
            nodes.add(CompletableFuture.supplyAsync(() -> start(config), THREAD_EACH));
        }
    }

    private static NodeConfig config(List<String> settings) {
        var flags = settings.stream()
                .map(setting -> setting.split("=", 2))
                .map(parts -> new ConfigSources.Flag(parts[0], parts[1], "the test"))
                .toList();
        var result = NodeConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, Map.of()));
        return assertInstanceOf(ConfigResult.Valid.class, result, result::toString)
                .config();
    }

    private static Node start(NodeConfig config) {
        try {
            var ports = ServiceLoader.load(ClientPort.class).stream().map(ServiceLoader.Provider::get);
            return Node.start(config, ports.toList());
        } catch (NodeStartException e) {
            throw new CompletionException(e);
        }
    }

    /// Waits until all of them serve, and returns where.
    List<String> awaitAddresses() throws InterruptedException, ExecutionException {
        var addresses = new ArrayList<String>();
        for (var node : nodes) {
            addresses.add(node.get().clientAddress());
        }
        return addresses;
    }

    @Override
    public void close() {
        var closing = new ArrayList<CompletableFuture<Void>>();
        for (var node : nodes) {
            boolean started = node.state() == Future.State.SUCCESS;
            var closed = node.thenAcceptAsync(Node::close, THREAD_EACH);
            if (started) {
                closing.add(closed);
            }
        }
        closing.forEach(CompletableFuture::join);
    }
}
