package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.weirlog.client.ClusterIdentity.Cluster;
import io.weirlog.common.Backoff;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.WatchBrokersRequest;
import io.weirlog.v1.WatchBrokersResponse;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Keeps `WatchBrokers` streams at two different brokers, so that one can report the other's silence. While both
/// are in one rack, it looks for a broker in another. A watch uses a connection that the client has anyway, or else a
/// *spare* one. Its failure affects nothing else. Only the thread of [BrokerWatcher] uses this class.
final class Watches {
    private static final DeferredLog LOG = new DeferredLog(Watches.class);
    private static final int WANTED = 2;
    /// A watch that is silent for this time may be at a frozen broker, so the next one opens beside it.
    private static final long NEXT_AFTER_MILLIS = 500;

    private static final long FIRST_MESSAGE_MILLIS_MAX = 3_000;
    /// A watch that has lasted this long resets its place's backoff.
    private static final long PROVEN_MILLIS = 10_000;
    /// The pause after a refusal that a retry would not change, such as that of a proxy or of a login.
    private static final long REFUSED_MILLIS = 60_000;

    /// The pause grows long, because a tunnel or a sticky balancer never leads to a second broker.
    private static final Backoff PAUSE = new Backoff(100, 300_000);
    /// While no broker answers, only this many tries lengthen a pause. Nobody could report the brokers' return.
    private static final int UNHEARD_TRIES_MAX = 4;

    private static final Set<Status.Code> REFUSALS =
            Set.of(Status.Code.UNIMPLEMENTED, Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

    private final Connections connections;
    private final Runnable onNews;
    private final List<Watch> open = new ArrayList<>();
    private final Map<Place, Tries> tries = new HashMap<>();
    private long pausedUntilMillis;
    private boolean hearsNobody;

    private record Place(Address address, boolean isSpare) {}

    private record Tries(int count, long notBeforeMillis) {}

    /// @param onNews runs on a network thread when a watch has got a message or has ended
    Watches(Connections connections, Runnable onNews) {
        this.connections = connections;
        this.onNews = onNews;
    }

    /// Gives up the useless watches, and returns the last messages of the others.
    List<WatchBrokersResponse> messages(long nowMillis) {
        var heard = new ArrayList<Watch>();
        var messages = new ArrayList<WatchBrokersResponse>();
        var brokers = new HashSet<Integer>();
        for (var watch : List.copyOf(open)) {
            var last = watch.last;
            var isUseful = watch.end == null
                    && !watch.connection.isShutdown()
                    // The client may follow another cluster by now, in which the same ids name other brokers.
                    && watch.cluster.matches(connections.cluster().known())
                    && (last == null
                            ? nowMillis - watch.openedMillis < FIRST_MESSAGE_MILLIS_MAX
                            : !isNeedless(watch) && brokers.add(last.getBrokerId()));
            if (!isUseful) {
                giveUp(watch, nowMillis);
            } else if (last != null) {
                heard.add(watch);
                messages.add(last);
                watch.forgiveOnce(last);
            }
        }
        while (messages.size() > WANTED) {
            var far = Standings.inOtherRacks(messages);
            var isBetter = !far.contains(messages.get(1).getBrokerId())
                    && far.contains(messages.get(2).getBrokerId());
            messages.remove(isBetter ? 1 : 2);
            giveUp(heard.remove(isBetter ? 1 : 2), nowMillis);
        }
        if (hearsNobody && !messages.isEmpty()) {
            tries.replaceAll((place, before) ->
                    new Tries(Math.min(before.count(), UNHEARD_TRIES_MAX), before.notBeforeMillis()));
        }
        hearsNobody = messages.isEmpty();
        return messages;
    }

    /// Returns whether the client has meanwhile connected to a spare's broker for its own calls.
    private boolean isNeedless(Watch watch) {
        return watch.connection.isSpare()
                && connections.inUse().stream()
                        .anyMatch(used -> used.address().equals(watch.place.address())
                                && used.seen().equals(watch.connection.seen()));
    }

    /// Gives up the watches at fenced brokers, which may never report anything again.
    void leave(Set<Integer> fenced, long nowMillis) {
        for (var watch : List.copyOf(open)) {
            if (watch.leadsTo(watch.place.address(), fenced::contains)) {
                giveUp(watch, nowMillis);
            }
        }
    }

    private void giveUp(Watch watch, long nowMillis) {
        open.remove(watch);
        watch.close();
        var end = watch.end;
        if (end != null) {
            LOG.debug("the watch at {} has ended: {}", watch.place.address(), end.getMessage());
        }
        if (watch.last != null && nowMillis - watch.openedMillis >= PROVEN_MILLIS) {
            tries.remove(watch.place);
        } else if (watch.last == null && end != null && isLasting(end)) {
            tries.put(watch.place, new Tries(triesAt(watch.place).count(), nowMillis + REFUSED_MILLIS));
            if (open.stream().allMatch(other -> other.last == null)) {
                // The other brokers would probably refuse too, and each attempt costs a connection.
                pausedUntilMillis = nowMillis + REFUSED_MILLIS;
            }
        }
    }

    private static boolean isLasting(Problem refusal) {
        return REFUSALS.contains(Status.fromCodeValue(refusal.getCode()).getCode())
                && refusal.getReason() != ErrorReason.ERROR_REASON_LOGIN_EXPIRED;
    }

    /// Opens another watch if one is missing and due.
    ///
    /// @param messages the result of [#messages]
    /// @return whether enough brokers are watched, even if in one rack
    boolean complete(List<WatchBrokersResponse> messages, long nowMillis) {
        var far = Standings.inOtherRacks(messages);
        var isEnough = messages.size() >= WANTED;
        if ((isEnough && (far.isEmpty() || far.contains(messages.get(1).getBrokerId())))
                || messages.stream().anyMatch(Watches::isAlone)) {
            return true;
        }
        var isWaiting = open.stream()
                .anyMatch(watch -> watch.last == null && nowMillis - watch.openedMillis < NEXT_AFTER_MILLIS);
        if (!isWaiting && nowMillis >= pausedUntilMillis) {
            var places = places(messages);
            if (!far.isEmpty()) {
                var near = places.stream()
                        .filter(place -> !mayLeadTo(far, place, messages.get(0)))
                        .toList();
                places.removeAll(near);
                places.addAll(isEnough ? List.of() : near);
            }
            tries.keySet().removeIf(place -> nowMillis - triesAt(place).notBeforeMillis() > REFUSED_MILLIS);
            places.stream()
                    .filter(place -> nowMillis >= triesAt(place).notBeforeMillis())
                    .min(Comparator.comparingInt(place -> triesAt(place).count()))
                    .ifPresent(place -> open(place, nowMillis));
        }
        return isEnough;
    }

    private boolean mayLeadTo(Set<Integer> brokers, Place place, WatchBrokersResponse message) {
        var seen = connections.inUse().stream()
                .filter(used -> !place.isSpare() && used.address().equals(place.address()))
                .flatMap(used -> used.seen().stream())
                .toList();
        var there = seen.isEmpty() ? Standings.advertisers(message.getBrokersList(), place.address()) : seen;
        return there.isEmpty() || !Collections.disjoint(there, brokers);
    }

    /// Returns whether no other broker is in service. A broker that is cut off cannot know that.
    private static boolean isAlone(WatchBrokersResponse message) {
        return message.getBrokersList().stream()
                .allMatch(broker ->
                        broker.getBrokerId() == message.getBrokerId() || (broker.getFenced() && !message.getCutOff()));
    }

    private Tries triesAt(Place place) {
        return tries.getOrDefault(place, new Tries(0, 0));
    }

    /// Returns the places that may lead to a broker without a watch, the cheapest first.
    private List<Place> places(List<WatchBrokersResponse> messages) {
        var watched = messages.stream().map(WatchBrokersResponse::getBrokerId).toList();
        var places = new ArrayList<Place>();
        var used = new HashSet<Address>();
        var awaited = new HashSet<Address>();
        for (var connection : connections.inUse()) {
            used.add(connection.address());
            // A first answer may need a handshake and a login. More connections would slow a busy broker further.
            if (messages.isEmpty()
                    && !connection.hasAnswered()
                    && triesAt(new Place(connection.address(), false)).count() < 2) {
                awaited.add(connection.address());
            }
            var seen = connection.seen();
            if ((connection.hasCalls() || connection.hasAnswered())
                    && open.stream().noneMatch(watch -> watch.connection.equals(connection))
                    && (seen.isEmpty() || !watched.containsAll(seen))) {
                places.add(connection.hasCalls() ? 0 : places.size(), new Place(connection.address(), false));
            }
        }
        for (var watch : open) {
            used.add(watch.place.address());
            if (watch.last == null && watch.place.isSpare()) {
                awaited.add(watch.place.address());
            }
        }
        var advertised = messages.isEmpty()
                ? connections.advertised()
                : Standings.addresses(messages.get(0).getBrokersList());
        // A random order spreads the clients' spare connections over the brokers.
        var known = new ArrayList<>(connections.known());
        Collections.shuffle(known);
        known.stream()
                .filter(address -> !used.contains(address))
                .forEach(address -> places.add(new Place(address, true)));
        if (messages.isEmpty() && !open.isEmpty()) {
            // The other slow calls may all be in the silent broker's rack.
            Collections.shuffle(places);
        }
        // An address that is not a single broker's own may be a balancer, which gives a new connection another broker.
        used.stream()
                .filter(address -> !awaited.contains(address))
                .filter(address -> advertised.size() != 1 && Collections.frequency(advertised, address) != 1)
                .forEach(address -> places.add(new Place(address, true)));
        places.removeIf(place -> connections.isFenced(place.address()) || !connections.mayUse(place.address()));
        return places;
    }

    private void open(Place place, long nowMillis) {
        var count = triesAt(place).count();
        var pauseMillis = PAUSE.millis(hearsNobody ? Math.min(count, UNHEARD_TRIES_MAX) : count);
        tries.put(place, new Tries(count + 1, nowMillis + pauseMillis));
        var connection = place.isSpare() ? connections.spare(place.address()) : connections.connection(place.address());
        var watch = new Watch(place, connection, nowMillis);
        open.add(watch);
        watch.start();
    }

    /// Returns whether such a broker is watched through this address.
    boolean reach(Address address, IntPredicate broker) {
        return open.stream().anyMatch(watch -> watch.leadsTo(address, broker));
    }

    /// Hands over a spare connection to this address that leads to such a broker. Its watch goes on.
    Optional<Connection> takeSpare(Address address, IntPredicate broker) {
        for (var watch : open) {
            if (watch.leadsTo(address, broker) && watch.connection.claim()) {
                return Optional.of(watch.connection);
            }
        }
        return Optional.empty();
    }

    /// Resets all backoffs, because the brokers have changed.
    void hurry(long nowMillis) {
        tries.replaceAll(
                (place, before) -> new Tries(0, Math.min(before.notBeforeMillis(), nowMillis + PAUSE.millis(0))));
    }

    void closeAll() {
        open.forEach(Watch::close);
        open.clear();
        tries.clear();
    }

    private final class Watch extends ClientCall.Listener<WatchBrokersResponse> {
        private final Place place;
        private final Connection connection;
        private final long openedMillis;
        private final ClientCall<WatchBrokersRequest, WatchBrokersResponse> call;
        private final Cluster cluster = connections.cluster().known();
        private volatile @Nullable WatchBrokersResponse last;
        private volatile @Nullable Problem end;
        private boolean hasForgiven;

        Watch(Place place, Connection connection, long openedMillis) {
            this.place = place;
            this.connection = connection;
            this.openedMillis = openedMillis;
            this.call = connection.newCall(ClusterServiceGrpc.getWatchBrokersMethod(), CallOptions.DEFAULT);
        }

        void start() {
            call.start(this, new Metadata());
            call.request(1);
            call.sendMessage(WatchBrokersRequest.getDefaultInstance());
            call.halfClose();
        }

        /// A broker that answers a new watch is reachable, so requests need not avoid it any longer.
        void forgiveOnce(WatchBrokersResponse message) {
            if (!hasForgiven && !message.getCutOff()) {
                hasForgiven = true;
                connections.forgive(place.address());
            }
        }

        boolean leadsTo(Address address, IntPredicate broker) {
            var message = last;
            return message != null && place.address().equals(address) && broker.test(message.getBrokerId());
        }

        void close() {
            call.cancel("the watch is not needed", null);
            connections.release(connection);
        }

        @Override
        public void onMessage(WatchBrokersResponse message) {
            last = message;
            call.request(1);
            onNews.run();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end = Problems.fromThrowable(status.asRuntimeException(trailers));
            // A call may come before the watcher's next turn.
            connections.release(connection);
            onNews.run();
        }
    }
}
