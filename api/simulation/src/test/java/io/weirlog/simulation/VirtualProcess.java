package io.weirlog.simulation;

import io.grpc.*;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// A program beside a [VirtualRun], which can be killed or paused like a real process.
final class VirtualProcess extends VirtualRun {
    private final String name;
    private final BiFunction<String, Integer, ClientInterceptor> network;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();
    private boolean isPaused;
    private boolean isKilled;

    /// @param network gives each connection to a host and a port its faults
    VirtualProcess(VirtualRun parent, String name, BiFunction<String, Integer, ClientInterceptor> network) {
        super(parent.world, parent.clusters, name);
        this.name = name;
        this.network = network;
        world.say(() -> name + " starts");
    }

    @Override
    public ManagedChannel connect(String host, int port, List<ClientInterceptor> interceptors) {
        var all = new ArrayList<>(interceptors);
        all.addFirst(network.apply(host, port));
        var channel = super.connect(host, port, all);
        channels.add(channel);
        return channel;
    }

    @Override
    public void after(long micros, Runnable task) {
        world.after(micros, () -> here(task));
    }

    private void here(Runnable task) {
        if (isKilled) {
            return;
        }
        if (isPaused) {
            deferred.add(task);
        } else {
            enter(task);
        }
    }

    /// Runs none of the program's code any more. The messages that it has sent still arrive.
    void kill() {
        world.say(() -> name + " ends");
        isKilled = true;
        channels.forEach(ManagedChannel::shutdownNow);
    }

    boolean isKilled() {
        return isKilled;
    }

    void pause() {
        world.say(() -> name + " is paused");
        isPaused = true;
    }

    boolean isPaused() {
        return isPaused;
    }

    /// The waiting tasks keep their order, because those of a call carry its messages.
    void resume() {
        world.after(0, () -> {
            world.say(() -> name + " resumes");
            isPaused = false;
            var waiting = List.copyOf(deferred);
            deferred.clear();
            waiting.forEach(this::here);
        });
    }

    @Override
    public String toString() {
        return name;
    }
}
