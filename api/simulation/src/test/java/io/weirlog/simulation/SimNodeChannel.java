package io.weirlog.simulation;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.MethodDescriptor;
import java.util.Optional;

/// A node's channel to another node. Its calls share one of the [SimWires], until that ends or gets a successor.
final class SimNodeChannel extends SimChannel {
    private final ClusterSim cluster;
    private final int caller;
    private final SimNode callee;
    private Optional<SimWires.Wire> wire = Optional.empty();

    SimNodeChannel(ClusterSim cluster, int caller, SimNode callee) {
        super(cluster, () -> internalPort(callee));
        this.cluster = cluster;
        this.caller = caller;
        this.callee = callee;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        var open = wire.filter(last -> !last.isClosed())
                .orElseGet(() -> cluster.network.wires.forCalls(caller, callee.number()));
        wire = Optional.of(open);
        var call = new SimClientCall<>(cluster, () -> internalPort(callee), method, options);
        call.end.runOver(open);
        return call;
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return wire.isPresent() ? ConnectivityState.READY : ConnectivityState.IDLE;
    }

    @Override
    public void enterIdle() {
        wire = Optional.empty();
    }
}
