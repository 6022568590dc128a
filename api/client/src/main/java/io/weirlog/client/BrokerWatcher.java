package io.weirlog.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Acts on the cluster's verdicts, so that a silent broker costs no more than a killed one.
///
/// | A broker is | Its calls | Its address |
/// |---|---|---|
/// | fenced | all end, as if the connection had broken | is not chosen until the broker is back |
/// | demoted or cut off | end if any broker can serve them | is used only for the partitions that it leads |
///
/// [Watches] open only once a call has lasted a second, so short calls cause no traffic. The thread ends when the
/// client is idle, and the next call starts another.
final class BrokerWatcher {
    private static final DeferredLog LOG = new DeferredLog(BrokerWatcher.class);
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);
    /// Watching ends after this time without a slow call.
    private static final long LINGER_MILLIS = 60_000;

    private static final long TURN_MILLIS = 250;
    private static final long SEARCHING_TURN_MILLIS = 100;
    private static final int IDLE_TURNS_MAX = 20;

    private final Connections connections;
    private final Semaphore news = new Semaphore(0);
    private final Watches watches;
    private final AtomicBoolean running = new AtomicBoolean();
    /// The addresses that have led to a broker that is not sound, although it advertises another.
    private final Map<Address, Integer> aliases = new HashMap<>();

    private Standings standings = Standings.NONE;
    /// This clock leaves out pauses of the process, which say nothing about a broker.
    private long nowMillis;

    private long watchUntilMillis;

    BrokerWatcher(Connections connections) {
        this.connections = connections;
        this.watches = new Watches(connections, this::wake);
    }

    /// Takes the start of a call, on any thread.
    void called() {
        if (!running.get() && !connections.isClosed() && running.compareAndSet(false, true)) {
            // The thread must not inherit the caller's thread-local values, such as a gRPC context.
            var thread = new Thread(null, this::run, "weirlog-watch", 0, false);
            thread.setDaemon(true);
            thread.start();
        }
    }

    void wake() {
        news.release();
    }

    private void run() {
        try {
            for (var idle = 0; idle < IDLE_TURNS_MAX && !connections.isClosed(); ) {
                pause(turnSafely() ? TURN_MILLIS : SEARCHING_TURN_MILLIS);
                idle = nowMillis < watchUntilMillis || hasCalls() ? 0 : idle + 1;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            watches.closeAll();
            running.set(false);
        }
        if (hasCalls()) {
            called(); // A call has begun while this thread was ending.
        }
    }

    private boolean hasCalls() {
        return connections.all().stream().anyMatch(Connection::hasCalls);
    }

    private void pause(long millis) throws InterruptedException {
        var beforeNanos = System.nanoTime();
        var unused = news.tryAcquire(millis, TimeUnit.MILLISECONDS);
        news.drainPermits();
        nowMillis += Math.min(millis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beforeNanos));
    }

    private boolean turnSafely() {
        try {
            return turn();
        } catch (RuntimeException e) {
            // The client may have been closed meanwhile. Otherwise the plain timeouts apply until a turn succeeds.
            LOG.debug("could not watch the brokers", e);
            return true;
        }
    }

    /// Returns false while a watch is missing.
    private boolean turn() {
        var slowNanos = System.nanoTime() - SLOW_NANOS;
        var slow = connections.all().stream()
                .filter(connection -> connection.hasCallBefore(slowNanos))
                .toList();
        if (!slow.isEmpty()) {
            watchUntilMillis = nowMillis + LINGER_MILLIS;
        } else if (nowMillis >= watchUntilMillis) {
            watches.closeAll();
            adopt(Standings.NONE);
            return true;
        }
        var messages = watches.messages(nowMillis);
        adopt(Standings.of(messages));
        leaveLateConnections(slow);
        return watches.complete(messages, nowMillis);
    }

    /// Acts on the difference from the last standings, and so on each verdict once.
    private void adopt(Standings next) {
        // A watch names its broker only in its first message, which may arrive after the verdict.
        watches.leave(next.fenced(), nowMillis);
        var before = standings;
        if (next.equals(before)) {
            return;
        }
        standings = next;
        connections.learn(Standings.addresses(next.brokers()));
        for (var broker : without(before.fenced(), next.fenced())) {
            next.address(broker).ifPresent(connections::forgive);
        }
        aliases.values().removeIf(next::isSound);
        var fenced = without(next.fenced(), before.fenced());
        var shunned = without(next.shunned(), before.shunned());
        var all = connections.all();
        var leavings = new ArrayList<Runnable>();
        for (var connection : all) {
            var seen = connection.seen();
            for (var broker : fenced) {
                if (next.mayLeadTo(broker, connection.address(), seen)) {
                    leavings.add(() -> leave(connection, broker));
                    reroute(connection, broker);
                }
            }
            shunned.stream()
                    .filter(broker -> seen.equals(Set.of(broker)))
                    .forEach(broker -> reroute(connection, broker));
        }
        // The routes change first, because the calls that end are retried at once.
        connections.route(addresses(next.fenced()), addresses(next.shunned()));
        leavings.forEach(Runnable::run);
        shunned.forEach(broker -> all.forEach(connection -> connection.leaveShunned(broker)));
        if (!before.brokers().isEmpty() && !next.brokers().isEmpty()) {
            watches.hurry(nowMillis);
        }
    }

    /// Keeps new calls at a connection's address away from its broker. A new connection to a balancer might reach that
    /// broker again, so a spare one that is known to lead elsewhere takes over.
    private void reroute(Connection connection, int broker) {
        var address = connection.address();
        if (connections.inUse().contains(connection)) {
            watches.takeSpare(address, standings::isSound).ifPresent(spare -> connections.replace(connection, spare));
        }
        if (connection.seen().equals(Set.of(broker)) && !watches.reach(address, standings::isSound)) {
            aliases.put(address, broker);
        }
    }

    private void leave(Connection connection, int broker) {
        if (connection.hasCalls()) {
            LOG.info("the cluster has fenced broker {}: leaving it at {}", broker, connection.address());
        }
        connections.discard(connection.address(), connection);
        connection.leaveFenced(broker);
    }

    /// Ends the calls that a stale redirect has sent to a silent broker after its fencing.
    private void leaveLateConnections(List<Connection> slow) {
        for (var connection : slow) {
            if (!connection.hasAnswered()) {
                standings.fenced().stream()
                        .filter(broker -> standings
                                .address(broker)
                                .filter(connection.address()::equals)
                                .isPresent())
                        .forEach(broker -> leave(connection, broker));
            }
        }
    }

    private Set<Address> addresses(Set<Integer> brokers) {
        var addresses = new HashSet<Address>();
        brokers.forEach(broker -> standings.address(broker).ifPresent(addresses::add));
        aliases.forEach((address, broker) -> {
            if (brokers.contains(broker)) {
                addresses.add(address);
            }
        });
        return addresses;
    }

    private static Set<Integer> without(Set<Integer> brokers, Set<Integer> others) {
        var rest = new HashSet<>(brokers);
        rest.removeAll(others);
        return rest;
    }
}
