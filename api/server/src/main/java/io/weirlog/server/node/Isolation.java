package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Decides whether a broker's clients are better served elsewhere, because it cannot reach other nodes. It has no
/// clock, and its inputs leave out the pauses of this process.
///
/// A broker cannot tell a cut from the sudden death of all others. So it counts as cut off only if the others could go
/// on without it, and nothing shows that one of them has stopped.
final class Isolation {
    /// A shorter silence may be only a pause of the others.
    private static final long SILENCE_MILLIS_MIN = 3_000;
    /// The active controller demotes one end of a link after this wait at the earliest.
    static final long WAIT_MILLIS = 2_500;
    /// The active controller answers at least two heartbeats in this time.
    static final long CONTROLLER_SILENCE_MILLIS = 1_500;

    /// The brokers whose hosts have refused a connection since they were last heard, with their latest silence. The
    /// address of a stopped container vanishes soon, and is then as silent as one behind a cut.
    private final SortedMap<BrokerId, Long> stopped = new TreeMap<>();

    private final long silenceMillisMax;

    /// @param sessionMillis the time after which the others replace a silent broker
    Isolation(long sessionMillis) {
        this.silenceMillisMax = Math.max(SILENCE_MILLIS_MIN, sessionMillis);
    }

    enum State {
        CONNECTED,
        /// The broker cannot call some broker in service, and is the demoted end of that link.
        DEMOTED,
        /// The broker cannot call some broker in service, and is fenced.
        STRANDED,
        /// The broker hears no other node, and has probably been replaced.
        CUT_OFF
    }

    /// The cluster's verdict on this broker.
    enum Standing {
        TRUSTED,
        DEMOTED,
        FENCED
    }

    /// @param silenceMillis the time since the broker last answered or called
    /// @param waitMillis how long a call to it has been waiting
    /// @param refuses whether the broker's host refused the last connection
    record Peer(long silenceMillis, long waitMillis, boolean refuses) {}

    /// @param peers the other brokers in service
    /// @param othersCanElect whether the controllers that seem to run are a majority without this node
    /// @param controllerSilenceMillis the time since the active controller last answered
    record Sight(
            Standing standing,
            Map<BrokerId, Peer> peers,
            boolean othersCanElect,
            LongSupplier controllerSilenceMillis) {}

    /// @param unreachable the brokers to which this one gives up forwarding. A trusted broker keeps waiting, because
    ///     the cluster will replace the other end
    record Finding(State state, Set<BrokerId> unreachable) {}

    Finding step(Sight sight) {
        stopped.keySet().retainAll(sight.peers().keySet());
        var unreachable = new TreeSet<BrokerId>();
        int silent = 0;
        for (var entry : sight.peers().entrySet()) {
            var peer = entry.getValue();
            var before = stopped.remove(entry.getKey());
            if (peer.refuses() || (before != null && peer.silenceMillis() >= before)) {
                stopped.put(entry.getKey(), peer.silenceMillis());
            } else if (peer.waitMillis() >= WAIT_MILLIS || peer.silenceMillis() >= silenceMillisMax) {
                unreachable.add(entry.getKey());
                silent += peer.silenceMillis() >= silenceMillisMax ? 1 : 0;
            }
        }
        var state = unreachable.isEmpty() ? State.CONNECTED : state(sight, silent);
        return new Finding(state, state == State.CONNECTED ? Set.of() : unreachable);
    }

    private static State state(Sight sight, int silentPeers) {
        if (silentPeers == sight.peers().size()
                && sight.othersCanElect()
                && sight.controllerSilenceMillis().getAsLong() >= CONTROLLER_SILENCE_MILLIS) {
            return State.CUT_OFF;
        }
        return switch (sight.standing()) {
            case TRUSTED -> State.CONNECTED;
            case DEMOTED -> State.DEMOTED;
            case FENCED -> State.STRANDED;
        };
    }
}
