package io.weirlog.cli.node;

import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/// The nodes of this process. They start together and stop together: several voters need each other for both.
final class RunningNodes implements AutoCloseable {
    private final List<Node> nodes;

    private RunningNodes(List<Node> nodes) {
        this.nodes = nodes;
    }

    /// Starts the nodes, and waits until all are ready.
    static RunningNodes start(List<LiveConfig> configs) throws NodeStartException {
        // Client protocols other than gRPC are loaded from the class path.
        var ports = ServiceLoader.load(ClientPort.class).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
        var running = new RunningNodes(new ArrayList<>());
        if (configs.size() == 1) {
            running.nodes.add(Node.start(configs.getFirst(), ports));
            return running;
        }
        // Use daemon threads: if one node cannot start, the others would wait for it and keep the process alive.
        ExecutorService starters = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("weirlog-start-", 0).factory());
        List<Future<Node>> starting = new ArrayList<>();
        var firstFailure = new CompletableFuture<Throwable>();
        for (var config : configs) {
            starting.add(starters.submit(() -> {
                try {
                    return Node.start(config, ports);
                } catch (NodeStartException | RuntimeException e) {
                    firstFailure.complete(e);
                    throw e;
                }
            }));
        }
        var all = CompletableFuture.runAsync(() -> starting.forEach(RunningNodes::await), starters);
        CompletableFuture.anyOf(all, firstFailure).join();
        starters.shutdown();
        if (firstFailure.isDone()) {
            throw failure(firstFailure.join());
        }
        starting.forEach(node -> running.nodes.add(node.resultNow()));
        return running;
    }

    private static void await(Future<Node> node) {
        try {
            node.get();
        } catch (ExecutionException e) {
            // Only the first failure is reported.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static NodeStartException failure(Throwable cause) {
        return cause instanceof NodeStartException known
                ? known
                : new NodeStartException("a node did not start: " + cause, cause);
    }

    /// Returns the client addresses as `host:port,host:port`.
    String addresses() {
        return nodes.stream().map(Node::clientAddress).collect(Collectors.joining(","));
    }

    /// Returns the comma-separated Kafka addresses, or an empty string if no node has a Kafka port.
    String kafkaAddresses() {
        return nodes.stream()
                .flatMap(node -> node.address(ListenerNames.KAFKA).stream())
                .collect(Collectors.joining(","));
    }

    /// Returns the comma-separated URLs of the schema registry, or an empty string if it is off.
    String schemasAddresses() {
        return nodes.stream().flatMap(node -> node.schemasAddress().stream()).collect(Collectors.joining(","));
    }

    /// The address of a console; empty if no node has one.
    Optional<String> consoleAddress() {
        return nodes.stream().flatMap(node -> node.consoleAddress().stream()).findFirst();
    }

    /// Completes with the cause when any node fails.
    CompletableFuture<Throwable> failure() {
        var failure = new CompletableFuture<Throwable>();
        for (var node : nodes) {
            var _ = node.failure().thenAccept(failure::complete);
        }
        return failure;
    }

    @Override
    public void close() {
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> CompletableFuture.runAsync(
                                node::close,
                                task -> Thread.ofPlatform().name("weirlog-stop").start(task)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
