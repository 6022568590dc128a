package io.weirlog.server.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.MeterSet;
import io.weirlog.server.request.ClientIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Measures the clients of each user at this broker, over all protocols. Thread-safe.
///
/// At most [#USERS_MAX] users have metric series of their own. The others share those of [#OTHERS] until an idle user
/// is forgotten.
public final class UserMeters implements AutoCloseable {
    private static final long IDLE_MINUTES = 10;

    static final int USERS_MAX = 500;
    /// The label for all users beyond the limit. No real user can have this name.
    static final String OTHERS = "*";

    private final MeterRegistry registry;
    private final Map<String, Account> accounts = new ConcurrentHashMap<>();
    private final Account others;

    /// The totals of one user.
    public static final class Account {
        private final LongAdder requests = new LongAdder();
        private final LongAdder receivedBytes = new LongAdder();
        private final LongAdder sentBytes = new LongAdder();
        private final LongAdder throttledNanos = new LongAdder();
        private final LongAdder refusals = new LongAdder();
        private final AtomicLong connections = new AtomicLong();
        private final MeterSet meters;
        /// Requests and refusals at the last check for idle users. Negative before the first.
        private long checkedCount = -1;

        private Account(String user, MeterRegistry registry) {
            meters = new MeterSet(registry);
            String[] tags = {"user", user};
            meters.counter(
                    "weirlog.user.requests",
                    "Requests of the user, and messages on its streams",
                    requests,
                    LongAdder::sum,
                    tags);
            meters.counter(
                    "weirlog.user.received.bytes", "Bytes of the user's requests", receivedBytes, LongAdder::sum, tags);
            meters.counter(
                    "weirlog.user.sent.bytes", "Bytes of the answers to the user", sentBytes, LongAdder::sum, tags);
            meters.counter(
                    "weirlog.user.throttled.seconds",
                    "Throttle times of the user's requests",
                    throttledNanos,
                    nanos -> nanos.sum() / 1e9,
                    tags);
            meters.counter(
                    "weirlog.user.refusals",
                    "Requests of the user that a quota, a limit or a missing right refused",
                    refusals,
                    LongAdder::sum,
                    tags);
            meters.gauge("weirlog.user.connections", "Connections that count for the user", connections::get, tags);
        }

        /// Counts one request.
        public void received(long bytes) {
            requests.increment();
            receivedBytes.add(bytes);
        }

        public void sent(long bytes) {
            sentBytes.add(bytes);
        }

        public void throttled(long nanos) {
            throttledNanos.add(nanos);
        }

        public void refused() {
            refusals.increment();
        }

        private boolean checkIdle() {
            long before = checkedCount;
            checkedCount = requests.sum() + refusals.sum();
            return checkedCount == before && connections.get() == 0;
        }
    }

    public UserMeters(MeterRegistry registry) {
        this.registry = registry;
        this.others = new Account(OTHERS, registry);
    }

    /// The caller must not keep the account, because it may be forgotten.
    public Account of(ClientIdentity client) {
        var user = client.principalName();
        var known = accounts.get(user);
        if (known != null) {
            return known;
        }
        return accounts.size() >= USERS_MAX ? others : open(user);
    }

    /// The lock enforces `USERS_MAX` exactly, and keeps a returning user's new meters from being removed with the old.
    private synchronized Account open(String user) {
        return accounts.size() >= USERS_MAX || user.equals(OTHERS)
                ? accounts.getOrDefault(user, others)
                : accounts.computeIfAbsent(user, _ -> new Account(user, registry));
    }

    /// Counts an open connection. The caller runs the result exactly once, when the connection closes.
    public synchronized Runnable connected(ClientIdentity client) {
        var connections = of(client).connections;
        connections.incrementAndGet();
        return connections::decrementAndGet;
    }

    /// @param timers runs the periodic checks until it is shut down
    public void forgetIdleOn(ScheduledExecutorService timers) {
        var _ = Scheduler.every(Duration.ofMinutes(IDLE_MINUTES), timers, "user-meters", this::forgetIdle);
    }

    /// Forgets the users that have no connection, and have made no request since the last call.
    synchronized void forgetIdle() {
        accounts.values().removeIf(account -> {
            boolean idle = account.checkIdle();
            if (idle) {
                account.meters.close();
            }
            return idle;
        });
    }

    @Override
    public synchronized void close() {
        accounts.values().forEach(account -> account.meters.close());
        others.meters.close();
    }
}
