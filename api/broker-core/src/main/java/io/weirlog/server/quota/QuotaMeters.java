package io.weirlog.server.quota;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.weirlog.internal.v1.ThrottledClient;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.MeterSet;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.request.ClientIdentity;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the throttling of clients. Metrics carry the user but not the client id, because clients can invent any
/// number of ids. The log names both.
final class QuotaMeters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaMeters.class);
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final MeterSet meters;
    private final InstantSource clock;
    private final UserMeters users;
    private final RecentThrottles recent = new RecentThrottles();
    private final Map<QuotaKey, Timer> delays = new EnumMap<>(QuotaKey.class);
    private final Map<QuotaKey, Counter> refusals = new EnumMap<>(QuotaKey.class);
    private final LogRateLimiter logLimiter = new LogRateLimiter(1, QUIET);

    QuotaMeters(MeterRegistry registry, UserMeters users, InstantSource clock) {
        this.clock = clock;
        this.users = users;
        this.meters = new MeterSet(registry);
        for (var key : QuotaKey.values()) {
            switch (key) {
                case BYTES_WRITTEN_PER_SECOND, BYTES_READ_PER_SECOND, REQUESTS_PER_SECOND ->
                    delays.put(
                            key,
                            meters.timer(
                                    "weirlog.quota.delay",
                                    "Throttle time of each request from a client over its quota",
                                    List.of(),
                                    "quota",
                                    tag(key)));
                case PARTITIONS_CREATED_PER_MINUTE ->
                    refusals.put(
                            key,
                            meters.counter(
                                    "weirlog.quota.refused",
                                    "Requests refused because their client exceeded a quota",
                                    "quota",
                                    tag(key)));
                case REQUEST_PERCENTAGE -> {}
            }
        }
    }

    /// Returns the quota's name in the API.
    private static String tag(QuotaKey key) {
        return key.name().toLowerCase(Locale.ROOT);
    }

    void delayed(ClientIdentity client, QuotaKey key, long owedNanos, long nowNanos) {
        users.of(client).throttled(owedNanos);
        recent.delayed(client, tag(key), TimeUnit.NANOSECONDS.toMillis(owedNanos), clock.millis());
        var delay = delays.get(key);
        if (delay != null) {
            delay.record(owedNanos, TimeUnit.NANOSECONDS);
        }
        var leftOut = logLimiter.take(nowNanos);
        if (leftOut.isPresent()) {
            LOG.info(
                    "{} has exceeded its quota {} and waits {} ms; {} more waits since the last warning;"
                            + " the next ones are not logged for {} s",
                    client,
                    tag(key),
                    TimeUnit.NANOSECONDS.toMillis(owedNanos),
                    leftOut.getAsLong(),
                    QUIET.toSeconds());
        }
    }

    List<ThrottledClient> throttled() {
        return recent.list(clock.millis());
    }

    void refused(QuotaKey key) {
        var refusal = refusals.get(key);
        if (refusal != null) {
            refusal.increment();
        }
    }

    @Override
    public void close() {
        meters.close();
    }
}
