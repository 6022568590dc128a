package io.weirlog.simulation;

import io.weirlog.simulation.runtime.SimProcess;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// A process of a run. This one never fails, and runs the clients; a [SimLife] is that of a broker.
class SimHost extends SimProcess {
    final ClusterSim cluster;
    private final String name;
    private final Random random;

    SimHost(ClusterSim cluster, String name) {
        this.cluster = cluster;
        this.name = cluster.name + name;
        this.random = cluster.world.random("process " + this.name);
    }

    static SimHost running() {
        return (SimHost) current();
    }

    @Override
    public long nowMicros() {
        return cluster.world.nowMicros();
    }

    @Override
    public long wallMillis() {
        return SimNode.FIRST_WALL_MILLIS + cluster.world.nowMillis();
    }

    @Override
    public Random random() {
        return random;
    }

    @Override
    public void after(long micros, Runnable task) {
        cluster.world.after(micros, () -> enter(task));
    }

    @Override
    protected boolean runUntil(BooleanSupplier condition, long micros) {
        return cluster.world.await(condition, micros);
    }

    @Override
    public String toString() {
        return name;
    }
}
