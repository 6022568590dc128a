package io.weirlog.server.http;

import io.weirlog.server.request.AddressBlock;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Tracks the connections to the HTTP port and decides which to close. Used by one thread.
///
/// ```
/// asking --its request has come--> served --the answer is there--> listening --it has read it--> resting
///   ^                                                                                              |
///   +------------------------------------ it asks again -------------------------------------------+
/// ```
/// When all slots are taken, a new connection evicts the longest-waiting one of the address that holds the most.
/// So idle connections cannot lock out a health probe. A connection whose request is being served is never closed,
/// and every other state has a timeout. A TLS handshake and a login count as asking.
///
/// A connection on which a user has logged in moves to a second set of slots, which users share in the same way. So
/// unauthenticated clients never evict it.
///
/// A connection that is evicted while it asks may linger without a slot, to get its refusal.
///
/// @param <C> a connection
final class HttpConnections<C> {
    static final int CONNECTIONS_MAX = 128;
    static final int LINGERING_MAX = 1_024;
    /// The idle connections, and the lingering ones, of a node that has no room for more open files.
    static final int CROWDED_MAX = 16;

    private final int connectionsMax;
    private final BooleanSupplier isNodeFull;
    private final Map<C, Place> places = new LinkedHashMap<>();
    /// The time at which each connection began to linger, oldest first.
    private final SequencedMap<C, Long> lingering = new LinkedHashMap<>();

    enum State {
        ASKING(10),
        SERVED(Integer.MAX_VALUE),
        LISTENING(60),
        RESTING(30);

        final int secondsMax;

        State(int secondsMax) {
            this.secondsMax = secondsMax;
        }
    }

    private record Place(InetAddress address, Optional<String> user, State state, long sinceMillis) {
        /// Returns the user or the address that this slot is charged to.
        Object holder() {
            return user.isPresent() ? user.get() : address;
        }
    }

    /// @param connectionsMax the size of each of the two sets of slots
    HttpConnections(int connectionsMax, BooleanSupplier isNodeFull) {
        this.connectionsMax = connectionsMax;
        this.isNodeFull = isNodeFull;
    }

    /// A full node lets a new connection replace another instead of refusing it, because it may be a health probe.
    private int within(int max) {
        return isNodeFull.getAsBoolean() ? Math.min(max, CROWDED_MAX) : max;
    }

    /// Gives a new connection a slot.
    ///
    /// @return the connection to evict, which is the new one itself if all others are being served
    Optional<C> enter(C newcomer, InetAddress address, long nowMillis) {
        var others = places(false);
        var leaves = others.size() < within(connectionsMax)
                ? Optional.<C>empty()
                : longestWaiting(others).or(() -> Optional.of(newcomer).filter(_ -> others.size() >= connectionsMax));
        leaves.ifPresent(places::remove);
        if (!leaves.equals(Optional.of(newcomer))) {
            places.put(newcomer, new Place(AddressBlock.of(address), Optional.empty(), State.ASKING, nowMillis));
        }
        return leaves;
    }

    /// Moves a connection to the users' slots. It keeps its old slot if those are all taken and being served.
    ///
    /// @return the connection to evict
    Optional<C> loggedIn(C connection, String user) {
        var place = places.get(connection);
        if (place == null) {
            return Optional.empty();
        }
        Optional<C> leaves = Optional.empty();
        if (place.user.isEmpty() && places(true).size() >= within(connectionsMax)) {
            leaves = longestWaiting(places(true));
            if (leaves.isEmpty()) {
                return leaves;
            }
            places.remove(leaves.get());
        }
        places.put(connection, new Place(place.address, Optional.of(user), place.state, place.sinceMillis));
        return leaves;
    }

    private List<Map.Entry<C, Place>> places(boolean ofUsers) {
        return places.entrySet().stream()
                .filter(entry -> entry.getValue().user.isPresent() == ofUsers)
                .toList();
    }

    private Optional<C> longestWaiting(List<Map.Entry<C, Place>> among) {
        Map<Object, Integer> held = new HashMap<>();
        among.forEach(entry -> held.merge(entry.getValue().holder(), 1, Integer::sum));
        return among.stream()
                .filter(entry -> entry.getValue().state != State.SERVED)
                .min(Comparator.<Map.Entry<C, Place>>comparingInt(
                                entry -> -held.getOrDefault(entry.getValue().holder(), 0))
                        .thenComparingLong(entry -> entry.getValue().sinceMillis))
                .map(Map.Entry::getKey);
    }

    /// Updates a connection's state. Does nothing if the connection was evicted.
    void becomes(C connection, State state, long nowMillis) {
        places.computeIfPresent(connection, (_, place) -> new Place(place.address, place.user, state, nowMillis));
    }

    /// Lets an evicted connection stay for as long as a request may take to arrive.
    ///
    /// @return the lingering connection to close, if there are too many
    Optional<C> linger(C connection, long nowMillis) {
        lingering.put(connection, nowMillis);
        return lingering.size() > within(LINGERING_MAX)
                ? Optional.of(lingering.pollFirstEntry().getKey())
                : Optional.empty();
    }

    void leave(C connection) {
        places.remove(connection);
        lingering.remove(connection);
    }

    /// Returns the connections that have exceeded the time limit of their state.
    List<C> overdue(long nowMillis) {
        var refused = lingering.entrySet().stream()
                .filter(entry -> nowMillis - entry.getValue() >= State.ASKING.secondsMax * 1_000L)
                .map(Map.Entry::getKey);
        var placed = places.entrySet().stream()
                .filter(entry -> {
                    var place = Objects.requireNonNull(entry.getValue());
                    return nowMillis - place.sinceMillis >= place.state.secondsMax * 1_000L;
                })
                .map(Map.Entry::getKey);
        return Stream.concat(refused, placed).toList();
    }
}
