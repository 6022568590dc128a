package io.weirlog.simulation;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A gRPC channel over the simulated network. Its calls belong to the process that makes them.
class SimChannel extends ManagedChannel {
    private final ClusterSim cluster;
    private final Supplier<Optional<Server>> server;

    /// The services at one port of a broker.
    record Server(SimLife life, List<ServerServiceDefinition> services) {
        Optional<ServerMethodDefinition<?, ?>> method(String name) {
            return services.stream()
                    .<ServerMethodDefinition<?, ?>>flatMap(service -> Stream.ofNullable(service.getMethod(name)))
                    .findFirst();
        }
    }

    /// @param server empty while nothing listens
    SimChannel(ClusterSim cluster, Supplier<Optional<Server>> server) {
        this.cluster = cluster;
        this.server = server;
    }

    static SimChannel toClientPort(ClusterSim cluster, SimNode node) {
        return new SimChannel(cluster, () -> clientPort(node));
    }

    static Optional<Server> clientPort(SimNode node) {
        return node.life()
                .filter(SimLife::isOpen)
                .map(life -> new Server(life, life.broker().forClients()));
    }

    static SimChannel toInternalPort(ClusterSim cluster, SimNode node) {
        return new SimChannel(cluster, () -> internalPort(node));
    }

    static Optional<Server> internalPort(SimNode node) {
        return node.life()
                .map(life -> new Server(life, life.forNodes()))
                .filter(server -> !server.services().isEmpty());
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new SimClientCall<>(cluster, server, method, options);
    }

    @Override
    public String authority() {
        return "simulated";
    }

    // The channel holds nothing that would have to be closed.

    @Override
    public ManagedChannel shutdown() {
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        return this;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return true;
    }
}
