package io.weirlog.server.quota;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.common.InvariantViolation;
import io.weirlog.internal.v1.ThrottledClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.scheduler.TokenBucket;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.request.Turn;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Enforces the client quotas in the metadata, per broker. Without quotas a check costs a few field reads.
public final class Quotas implements Throttle, MetadataListener, AutoCloseable {
    /// Caps the debt, so that a limit mistakenly set near zero does not lock clients out for days.
    private static final Duration DEBT_MAX = Duration.ofHours(1);
    /// Client ids are unverified, so a default quota per client id could create any number of accounts. Beyond this
    /// limit new ids share one. It covers three quotas for each connection that a node accepts by default.
    static final int RATES_MAX = 60_000;

    private static final QuotaEntity OTHERS = new QuotaEntity(Optional.empty(), Optional.empty());
    private static final Duration FORGET_INTERVAL = Duration.ofSeconds(1);

    private final Supplier<AccessImage> access;
    private final LongSupplier nanoTime;
    private final QuotaMeters meters;
    private final TurnQueues turns;
    private final ConcurrentHashMap<Account, TokenBucket> rates = new ConcurrentHashMap<>();
    private final AtomicLong forgottenNanos;
    private volatile Cached cached = new Cached(AccessImage.EMPTY, QuotaTable.EMPTY);
    /// Only the feed's thread uses it.
    private AccessImage seen = AccessImage.EMPTY;

    private record Cached(AccessImage image, QuotaTable table) {}

    /// A changed limit starts a new account, so that earlier usage is not charged at the new rate.
    private record Account(QuotaKey key, QuotaTable.Limit limit) {}

    /// The resources for requests that wait for a quota.
    ///
    /// @param executor resumes the requests
    /// @param memory the memory that all waiting requests may hold together
    public record Waiting(ScheduledExecutorService timer, Executor executor, RequestMemory memory) {}

    /// @param access returns the newest image. An acknowledged change is in it before listeners hear of it
    /// @param nanoTime a monotonic clock
    public Quotas(
            Supplier<AccessImage> access,
            LongSupplier nanoTime,
            MeterRegistry registry,
            UserMeters users,
            Waiting waiting,
            InstantSource clock) {
        this.access = access;
        this.nanoTime = nanoTime;
        this.meters = new QuotaMeters(registry, users, clock);
        this.forgottenNanos = new AtomicLong(nanoTime.getAsLong());
        this.turns = new TurnQueues(this::account, nanoTime, meters, waiting);
    }

    /// Moves the waiting requests to the changed quotas.
    @Override
    @SuppressWarnings("ReferenceEquality") // An unchanged image is the same instance.
    public void onSnapshot(MetadataImage image) {
        if (image.access() != seen) {
            seen = image.access();
            turns.reassign();
        }
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged image is the same instance.
    private QuotaTable table() {
        var image = access.get();
        var known = cached;
        if (known.image != image) {
            known = new Cached(image, QuotaTable.of(image.quotas()));
            cached = known;
        }
        return known.table;
    }

    @Override
    public boolean isOn() {
        return !table().isEmpty();
    }

    @Override
    public Turn take(ClientIdentity client, List<Use> uses) {
        return isOn() ? turns.take(client, uses) : Turn.NOW;
    }

    @Override
    public Duration expectedWait(ClientIdentity client, QuotaKey key) {
        return Duration.ofNanos(account(client, key).map(turns::waitNanos).orElse(0L));
    }

    private Optional<TokenBucket> account(ClientIdentity client, QuotaKey key) {
        return find(client, key).map(limit -> rate(new Account(key, limit), nanoTime.getAsLong()));
    }

    @Override
    public boolean limits(ClientIdentity client, QuotaKey key) {
        return find(client, key).isPresent();
    }

    private Optional<QuotaTable.Limit> find(ClientIdentity client, QuotaKey key) {
        var known = table();
        return known.isEmpty() ? Optional.empty() : known.find(key, client.principalName(), client.clientId());
    }

    @Override
    public Duration charge(ClientIdentity client, QuotaKey key, long amount) {
        var limit = find(client, key);
        if (limit.isEmpty()) {
            return Duration.ZERO;
        }
        var nowNanos = nanoTime.getAsLong();
        var owedNanos = rate(new Account(key, limit.get()), nowNanos).charge(nowNanos, amount);
        if (owedNanos > 0 && amount > 0) {
            meters.delayed(client, key, owedNanos, nowNanos);
        }
        return owedNanos == 0 ? Duration.ZERO : Duration.ofNanos(owedNanos);
    }

    /// Returns one second's worth of the client's quota.
    @Override
    public long atOnce(ClientIdentity client, QuotaKey key) {
        return find(client, key).map(limit -> (long) Math.ceil(limit.value())).orElse(Long.MAX_VALUE);
    }

    @Override
    public void adjust(ClientIdentity client, QuotaKey key, long amount) {
        account(client, key).ifPresent(rate -> {
            rate.charge(nanoTime.getAsLong(), amount);
            if (amount < 0) {
                turns.refunded(rate);
            }
        });
    }

    @Override
    public Duration admit(ClientIdentity client, QuotaKey key, long amount) {
        var limit = find(client, key);
        if (limit.isEmpty()) {
            return Duration.ZERO;
        }
        var nowNanos = nanoTime.getAsLong();
        var owedNanos = rate(new Account(key, limit.get()), nowNanos).admit(nowNanos, amount);
        if (owedNanos > 0) {
            meters.refused(key);
        }
        return Duration.ofNanos(owedNanos);
    }

    private TokenBucket rate(Account account, long nowNanos) {
        var known = rates.get(account);
        if (known != null) {
            return known;
        }
        forgetIdle(nowNanos);
        // Invented client ids must not crowd out the accounts of clients that have their own quota.
        var kept = rates.mappingCount() < RATES_MAX || !account.limit.ofEachClientId()
                ? account
                : new Account(account.key, new QuotaTable.Limit(OTHERS, account.limit.value(), true));
        return rates.computeIfAbsent(kept, _ -> begin(kept, nowNanos));
    }

    private static TokenBucket begin(Account account, long nowNanos) {
        var second = Duration.ofSeconds(1);
        var minute = Duration.ofMinutes(1);
        return switch (account.key) {
            case BYTES_WRITTEN_PER_SECOND, BYTES_READ_PER_SECOND, REQUESTS_PER_SECOND ->
                new TokenBucket(account.limit.value(), second, second, DEBT_MAX, nowNanos);
            case PARTITIONS_CREATED_PER_MINUTE ->
                new TokenBucket(account.limit.value(), minute, minute, DEBT_MAX, nowNanos);
            case REQUEST_PERCENTAGE -> throw new InvariantViolation("no quota table has request_percentage");
        };
    }

    /// Removes accounts whose bucket is full, since a new account would behave the same.
    private void forgetIdle(long nowNanos) {
        var last = forgottenNanos.get();
        if (nowNanos - last >= FORGET_INTERVAL.toNanos() && forgottenNanos.compareAndSet(last, nowNanos)) {
            rates.values().removeIf(rate -> rate.isIdle(nowNanos));
        }
    }

    /// Returns the clients that were delayed in the last minutes.
    public List<ThrottledClient> throttled() {
        return meters.throttled();
    }

    /// Returns the number of accounts in memory.
    int rateCount() {
        return rates.size();
    }

    @Override
    public void close() {
        meters.close();
    }
}
