package io.weirlog.simulation;

import io.weirlog.metadata.controller.LinkDelay;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The TCP connections between nodes, for the faults that stop some connections of a link while others work.
///
/// A lost packet holds up everything behind it in its direction, until the fault or the connection ends.
final class SimWires {
    /// The largest message that fits into a packet of Ethernet, beside the headers.
    static final int PACKET_BYTES = 1_400;

    static final long KEEP_ALIVE_MICROS = 15_000_000;
    /// Linux closes a node's gRPC connection when the packets that the node has sent stay unacknowledged for this long.
    private static final long UNACKNOWLEDGED_MICROS = 1000 * LinkDelay.BROKEN_MILLIS_MIN;

    private final SimWorld world;
    /// The largest message that leaves each of the nodes that lose large packets.
    private final Map<Integer, Integer> bytesMax = new HashMap<>();

    private final Set<Wire> stuck = new LinkedHashSet<>();
    private long opened;
    /// The wires up to this number carry nothing any more.
    private long forgotten;

    final class Wire {
        private final long number = ++opened;
        private final int caller;
        private final int callee;
        private final long callerWaitsMicros;
        /// These run if the wire times out.
        final Set<Runnable> users = new LinkedHashSet<>();

        private List<Runnable> there = new ArrayList<>();
        private List<Runnable> back = new ArrayList<>();
        private boolean isClosed;

        private Wire(int caller, int callee, long callerWaitsMicros) {
            this.caller = caller;
            this.callee = callee;
            this.callerWaitsMicros = callerWaitsMicros;
        }

        boolean isClosed() {
            return isClosed;
        }

        /// Returns whether a message cannot be sent now. It is then sent again when a fault ends.
        boolean holds(boolean isFromCaller, int bytes, Runnable send) {
            var held = isFromCaller ? there : back;
            var isLost = number <= forgotten || loses(isFromCaller ? caller : callee, bytes);
            if (caller == callee || (held.isEmpty() && !isLost)) {
                return false;
            }
            if (isClosed) {
                return true;
            }
            if (held.isEmpty()) {
                stuck.add(this);
                world.after(isFromCaller ? callerWaitsMicros : KEEP_ALIVE_MICROS, () -> {
                    if (!held.isEmpty()) {
                        timeOut();
                    }
                });
            }
            return held.add(send);
        }

        private void timeOut() {
            world.count("stuck connection closed");
            var ending = List.copyOf(users);
            close();
            ending.forEach(Runnable::run);
        }

        void close() {
            isClosed = true;
            users.clear();
            take();
        }

        /// Replaces the lists, so that the timeouts of their messages find them empty.
        private List<Runnable> take() {
            var all = new ArrayList<>(there);
            all.addAll(back);
            there.clear();
            back.clear();
            there = new ArrayList<>();
            back = new ArrayList<>();
            stuck.remove(this);
            return all;
        }
    }

    SimWires(SimWorld world) {
        this.world = world;
    }

    Wire forCalls(int caller, int callee) {
        return new Wire(caller, callee, UNACKNOWLEDGED_MICROS);
    }

    Wire forReplication(int follower, int leader) {
        return new Wire(follower, leader, KEEP_ALIVE_MICROS);
    }

    /// Drops a node's messages to other nodes if they are larger than this, as a wrong MTU does.
    void loseAbove(int node, int bytes) {
        bytesMax.put(node, bytes);
    }

    boolean loses(int node, int bytes) {
        return bytes > bytesMax.getOrDefault(node, Integer.MAX_VALUE);
    }

    /// Silences all open wires for good, as the restart of a firewall does. New ones work.
    void forgetAll() {
        forgotten = opened;
    }

    /// Lets large messages pass again.
    void heal() {
        bytesMax.clear();
        List.copyOf(stuck).stream()
                .filter(wire -> wire.number > forgotten)
                .forEach(wire -> wire.take().forEach(Runnable::run));
    }

    boolean isAnyStuck() {
        return !stuck.isEmpty();
    }
}
