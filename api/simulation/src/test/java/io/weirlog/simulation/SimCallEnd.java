package io.weirlog.simulation;

import io.grpc.CallOptions;
import io.grpc.Drainable;
import io.weirlog.simulation.runtime.SimProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One end of a gRPC call. It receives in order, and runs the callbacks of its listener one at a time.
final class SimCallEnd {
    /// Gives the microseconds that each message of a call takes beyond the network's delay, in both directions.
    static final CallOptions.Key<LongSupplier> LATENCY = CallOptions.Key.createWithDefault("latency", () -> 0);

    LongSupplier latency = LATENCY.getDefault();
    private final ClusterSim cluster;
    private final SimProcess process;
    private final Executor callbacks;
    private final Runnable onBreak;
    private final Deque<Runnable> messages = new ArrayDeque<>();
    private final Deque<Runnable> unsent = new ArrayDeque<>();
    private final Runnable wireTimedOut = this::wireTimedOut;
    private SimWires.@Nullable Wire wire;
    private @Nullable SimCallEnd peer;
    private @Nullable Runnable last;
    private long requested;
    private long arrivalMicros;
    private boolean broken;
    private boolean isCaller;

    /// @param onBreak runs when this end notices that the connection is broken
    SimCallEnd(ClusterSim cluster, SimProcess process, Executor callbacks, Runnable onBreak) {
        this.cluster = cluster;
        this.process = process;
        this.callbacks = callbacks;
        this.onBreak = onBreak;
    }

    /// Encodes a message, and reads its payload from the disk if it lies there.
    static byte[] bytes(InputStream message) throws IOException {
        try (message) {
            if (!(message instanceof Drainable drainable)) {
                return message.readAllBytes();
            }
            var bytes = new ByteArrayOutputStream();
            drainable.drainTo(bytes);
            return bytes.toByteArray();
        }
    }

    void call(SimCallEnd callee) {
        isCaller = true;
        connect(callee);
        callee.connect(this);
        callee.latency = latency;
        if (wire != null) {
            callee.wire = wire;
            wire.users.add(wireTimedOut);
        }
    }

    /// Gives the caller's end the connection that the call shares with others.
    void runOver(SimWires.Wire shared) {
        wire = shared;
    }

    /// The callee learns of it only from its keepalive.
    private void wireTimedOut() {
        var callee = Objects.requireNonNull(peer);
        broken = true;
        callee.broken = true;
        process.after(0, onBreak);
        callee.process.after(SimWires.KEEP_ALIVE_MICROS, callee.onBreak);
    }

    private void connect(SimCallEnd other) {
        peer = other;
        if (process instanceof SimLife life) {
            life.calls.add(this);
        }
    }

    boolean servesClient() {
        return peer != null && peer.node().isEmpty();
    }

    void close() {
        messages.clear();
        if (wire != null) {
            wire.users.remove(wireTimedOut);
        }
        if (process instanceof SimLife life) {
            life.calls.remove(this);
        }
    }

    /// Runs a task in the peer's process after the network's delay, unless the connection breaks.
    void send(Runnable arrival) {
        send(0, arrival);
    }

    void send(int bytes, Runnable arrival) {
        unsent.add(arrival);
        transmit(bytes);
    }

    /// Two faults can release what they have held in the wrong order, so each transmission takes the oldest message.
    private void transmit(int bytes) {
        var to = peer;
        if (to == null || broken || (process instanceof SimLife life && !life.isAlive())) {
            return;
        }
        var caller = (isCaller ? this : to).node().orElse(SimNetwork.CLIENTS);
        var callee = (isCaller ? to : this).node().orElse(SimNetwork.CLIENTS);
        if (cluster.network.isSilent(caller, callee)) {
            cluster.network.hold(caller, callee, () -> transmit(bytes), this::breakConnection);
            return;
        }
        if (wire != null && wire.holds(isCaller, bytes, () -> transmit(bytes))) {
            return;
        }
        if (!process.equals(to.process) && (isCutFrom(to) || isReset())) {
            breakConnection();
            return;
        }
        arrivalMicros =
                Math.max(arrivalMicros + 1, process.nowMicros() + cluster.network.delay() + latency.getAsLong());
        to.process.after(arrivalMicros - process.nowMicros(), unsent.remove());
    }

    private boolean isCutFrom(SimCallEnd to) {
        var here = node();
        var there = to.node();
        return here.isPresent() && there.isPresent() && cluster.network.isCut(here.getAsInt(), there.getAsInt());
    }

    /// Clients are on no node, and reach all brokers.
    private OptionalInt node() {
        if (process instanceof SimLife life) {
            return OptionalInt.of(life.number());
        }
        return process instanceof SimControllerTasks ? OptionalInt.of(SimNetwork.CONTROLLER) : OptionalInt.empty();
    }

    private boolean isReset() {
        return !cluster.isCalm()
                && cluster.plan.has(Fault.CONNECTION_RESET)
                && process.random().nextInt(50) == 0;
    }

    /// Each end notices at a time of its own. Messages in flight still arrive.
    void breakConnection() {
        for (var end : List.<SimCallEnd>of(this, Objects.requireNonNull(peer))) {
            end.broken = true;
            var micros = process.random().nextInt(process.random().nextBoolean() ? 5_000 : 500_000);
            end.process.after(cluster.network.notice(micros), end.onBreak);
        }
    }

    void request(int count) {
        requested += count;
        deliver();
    }

    /// Runs the callback once the listener has requested a message.
    void receive(Runnable callback) {
        messages.add(callback);
        deliver();
    }

    /// Runs the callback after those of all messages.
    void receiveEnd(Runnable callback) {
        last = callback;
        deliver();
    }

    private void deliver() {
        for (; requested > 0 && !messages.isEmpty(); requested--) {
            callbacks.execute(messages.remove());
        }
        if (messages.isEmpty() && last != null) {
            callbacks.execute(last);
            last = null;
        }
    }
}
