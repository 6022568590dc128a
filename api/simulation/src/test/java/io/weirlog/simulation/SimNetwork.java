package io.weirlog.simulation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/// Links between nodes and the connections over them. A message over a cut link is lost, and with it the stream:
/// each end learns of that later, by its keepalive.
///
/// A *silent* link is harder on the product. It holds the messages of one node's connections to another in both
/// directions, until it heals or the real timeouts of those connections end them.
final class SimNetwork {
    static final int CONTROLLER = 0;
    /// Clients are on no node. Their links can only be silenced.
    static final int CLIENTS = -1;

    private static final long CONNECT_MICROS = 5_000_000;

    final SimWires wires;
    private final SimWorld world;
    private final Random random;
    private final boolean[][] cut;
    private final long[][] stalledUntilMicros;
    private final long[] batchesStalledUntilMicros;
    private final List<Connection> connections = new ArrayList<>();
    /// The streams that a cut link has broken, and whose followers do not know yet.
    private final List<Connection> silent = new ArrayList<>();

    private final Map<Link, Silence> silences = new LinkedHashMap<>();

    private long noticeMicrosMax = Long.MAX_VALUE;
    private long slowUntilMicros;
    private long opened;

    private record Link(int caller, int callee) {}

    private record Silence(long sinceMicros, Set<Runnable> held) {}

    /// From a follower's node to a leader's: in order and without loss as long as it lives.
    final class Connection {
        final int from;
        final int to;
        private final long number;
        private final SimWires.Wire wire;
        private final Runnable[] ends = new Runnable[2];
        private boolean broken;
        private long lastThere;
        private long lastBack;

        private Connection(int from, int to, long number) {
            this.from = from;
            this.to = to;
            this.number = number;
            this.wire = wires.forReplication(from, to);
            wire.users.add(() -> breakNow(5_000));
        }

        /// @param atFrom run once the node at that end notices that the connection is broken
        void attach(Runnable atFrom, Runnable atTo) {
            ends[0] = atFrom;
            ends[1] = atTo;
        }

        void there(Runnable delivery) {
            send(from, to, true, 0, delivery);
        }

        void back(int bytes, Runnable delivery) {
            send(to, from, false, bytes, delivery);
        }

        /// The next message to the follower waits for the end of [#stallBatches], with all behind it.
        void holdBatches() {
            lastBack = Math.max(lastBack, batchesStalledUntilMicros[from]);
        }

        private void send(int source, int target, boolean there, int bytes, Runnable delivery) {
            if (broken) {
                return;
            }
            if (isSilent(from, to)) {
                hold(from, to, () -> send(source, target, there, bytes, delivery), () -> breakNow(5_000));
                return;
            }
            if (wire.holds(there, bytes, () -> send(source, target, there, bytes, delivery))) {
                return;
            }
            var leavesAt = Math.max(world.nowMicros(), stalledUntilMicros[source][target]);
            var at = Math.max(there ? lastThere : lastBack, leavesAt + delay()) + 1;
            if (there) {
                lastThere = at;
            } else {
                lastBack = at;
            }
            world.after(at - world.nowMicros(), () -> {
                if (broken) {
                    return;
                }
                if (cut[source][target]) {
                    // Sometimes only the silence tells.
                    if (ends[0] != null) {
                        silent.add(this);
                    }
                    breakNow(random.nextInt(3) == 0 ? 20_000_000 : 100_000 + random.nextInt(400_000));
                } else {
                    delivery.run();
                }
            });
        }

        /// The follower has ended the stream, or has learned of its end.
        void endedAtFollower() {
            silent.remove(this);
        }

        void breakNow(long noticeMicros) {
            if (broken) {
                return;
            }
            broken = true;
            wire.close();
            connections.remove(this);
            world.note("broken", from, to, number);
            for (var end : ends) {
                if (end != null) {
                    world.after(notice(1 + random.nextLong(noticeMicros)), end);
                }
            }
        }
    }

    SimNetwork(SimWorld world, int nodes) {
        this.world = world;
        this.random = world.random("network");
        this.wires = new SimWires(world);
        this.cut = new boolean[nodes + 1][nodes + 1];
        this.stalledUntilMicros = new long[nodes + 1][nodes + 1];
        this.batchesStalledUntilMicros = new long[nodes + 1];
    }

    long delay() {
        var base = 100 + random.nextInt(400);
        if (random.nextInt(50) == 0) {
            base += random.nextInt(20_000);
        }
        return world.nowMicros() < slowUntilMicros ? base + random.nextInt(200_000) : base;
    }

    /// Whether what was sent at once comes in pieces.
    boolean splits() {
        return random.nextInt(4) == 0;
    }

    void slowFor(long micros) {
        slowUntilMicros = world.nowMicros() + micros;
    }

    /// Delays replication in one direction, without breaking a connection.
    void stall(int from, int to, long untilMicros) {
        stalledUntilMicros[from][to] = untilMicros;
    }

    /// Stalls each stream to a follower at its next batches, like a link that drops large packets.
    void stallBatches(int follower, long untilMicros) {
        batchesStalledUntilMicros[follower] = untilMicros;
    }

    boolean areBatchesStalled(int follower) {
        return world.nowMicros() < batchesStalledUntilMicros[follower];
    }

    boolean isCut(int from, int to) {
        return cut[from][to];
    }

    boolean reachesController(int node) {
        return !cut[node][CONTROLLER] && !cut[CONTROLLER][node];
    }

    void cut(int from, int to, boolean isCut) {
        cut[from][to] = isCut;
    }

    void cutController(int node, boolean isCut) {
        cut[node][CONTROLLER] = isCut;
    }

    /// From now on the end of a process resets its connections at once, as a living host does.
    void resetAtOnce() {
        noticeMicrosMax = 5_000;
    }

    /// Returns the time until a node notices a broken connection.
    long notice(long drawnMicros) {
        return Math.min(drawnMicros, noticeMicrosMax);
    }

    void silence(int caller, int callee) {
        silences.putIfAbsent(new Link(caller, callee), new Silence(world.nowMicros(), new LinkedHashSet<>()));
    }

    /// Silences or heals the calls of two nodes to each other.
    void silenceBoth(int one, int other, boolean isSilent) {
        if (isSilent) {
            silence(one, other);
            silence(other, one);
        } else {
            heal(one, other);
            heal(other, one);
        }
    }

    boolean isSilent(int caller, int callee) {
        return !silences.isEmpty() && silences.containsKey(new Link(caller, callee));
    }

    /// Sends a message when its silent link heals, unless its connection times out first.
    void hold(int caller, int callee, Runnable send, Runnable timeOut) {
        var silence = Objects.requireNonNull(silences.get(new Link(caller, callee)));
        silence.held().add(send);
        var keepAliveMicros = silence.sinceMicros() + SimWires.KEEP_ALIVE_MICROS - world.nowMicros();
        world.after(keepAliveMicros > 0 ? keepAliveMicros : CONNECT_MICROS, () -> {
            if (silence.held().remove(send)) {
                timeOut.run();
            }
        });
    }

    void heal(int caller, int callee) {
        var silence = silences.remove(new Link(caller, callee));
        if (silence != null) {
            silence.held().forEach(Runnable::run);
            silence.held().clear();
        }
    }

    void healAll() {
        List.copyOf(silences.keySet()).forEach(link -> heal(link.caller(), link.callee()));
        for (var row : cut) {
            java.util.Arrays.fill(row, false);
        }
        slowUntilMicros = 0;
        wires.heal();
    }

    /// Empty handed if the link is cut either way.
    Connection connect(int from, int to) {
        var connection = new Connection(from, to, world.events());
        opened++;
        connections.add(connection);
        return connection;
    }

    /// How many connections there ever were.
    long opened() {
        return opened;
    }

    /// Whether a follower has yet to notice a fault, and will connect again because of it.
    boolean hasSilentStream() {
        return !silent.isEmpty();
    }

    void resetOne() {
        if (!connections.isEmpty()) {
            world.tookEffect(Fault.CONNECTION_RESET);
            connections.get(random.nextInt(connections.size())).breakNow(5_000);
        }
    }

    void nodeGone(int node) {
        silent.removeIf(connection -> connection.from == node);
        for (var connection : List.copyOf(connections)) {
            if (connection.from == node || connection.to == node) {
                connection.breakNow(random.nextInt(4) == 0 ? 500_000 : 5_000);
            }
        }
    }
}
