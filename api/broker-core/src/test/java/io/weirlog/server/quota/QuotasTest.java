package io.weirlog.server.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaEntity.Name;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.Timers;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuotasTest {
    private static final QuotaKey WRITTEN = QuotaKey.BYTES_WRITTEN_PER_SECOND;
    private static final Optional<Name> NOBODY = Optional.empty();
    private static final Optional<Name> EACH = Optional.of(new Name.Default());

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private long nowNanos = 42;
    private MetadataState state = MetadataState.EMPTY;
    private final Quotas quotas = new Quotas(
            () -> state.access(),
            () -> nowNanos,
            registry,
            new UserMeters(new SimpleMeterRegistry()),
            new Quotas.Waiting(Timers.named("unused"), Runnable::run, new RequestMemory(0, 0)),
            InstantSource.system());

    @AfterEach
    void close() {
        quotas.close();
        assertEquals(List.of(), registry.getMeters());
    }

    private static Optional<Name> named(String name) {
        return Optional.of(new Name.Named(name));
    }

    private void limit(Optional<Name> user, Optional<Name> clientId, QuotaKey key, double value) {
        change(new AccessEvent.QuotaChanged(new Quota(new QuotaEntity(user, clientId), Map.of(key, value))));
    }

    private void change(AccessEvent event) {
        var changed = new MetadataEvent.AccessChanged(event);
        state = state.evolve(changed);
        quotas.onEvents(MetadataImage.of(state), List.of(changed));
    }

    private static ClientIdentity client(String clientId) {
        return ClientIdentity.at("client", Optional.empty()).named(clientId);
    }

    @Test
    void aQuotaAppliesBeforeListenersHearOfIt() {
        var key = QuotaKey.BYTES_READ_PER_SECOND;
        var quota = new Quota(new QuotaEntity(NOBODY, named("app")), Map.of(key, 1024.0));
        state = state.evolve(new MetadataEvent.AccessChanged(new AccessEvent.QuotaChanged(quota)));

        assertEquals(1024, quotas.atOnce(client("app"), key));
    }

    /// The order in Kafka's documentation ("Network Bandwidth Quotas Configuration"), and who shares each.
    @Test
    void theMostSpecificQuotaCounts() {
        var kinds = new ArrayList<QuotaEntity>();
        var shared = new ArrayList<QuotaEntity>();
        for (var user : List.of(named("ann"), EACH, NOBODY)) {
            for (var clientId : List.of(named("app"), EACH, NOBODY)) {
                if (user.isPresent() || clientId.isPresent()) {
                    kinds.add(new QuotaEntity(user, clientId));
                    shared.add(new QuotaEntity(
                            user.map(_ -> new Name.Named("ann")), clientId.map(_ -> new Name.Named("app"))));
                }
            }
        }
        for (int chosen = 0; chosen < 1 << kinds.size(); chosen++) {
            var given = new ArrayList<Quota>();
            Optional<QuotaTable.Limit> expected = Optional.empty();
            for (int i = kinds.size() - 1; i >= 0; i--) {
                if ((chosen >> i & 1) == 1) {
                    given.add(new Quota(kinds.get(i), Map.of(WRITTEN, i + 1.0)));
                    var ofEach = kinds.get(i).clientId().equals(EACH);
                    expected = Optional.of(new QuotaTable.Limit(shared.get(i), i + 1, ofEach));
                }
            }
            // Of somebody else, or something else.
            given.add(new Quota(new QuotaEntity(named("bob"), named("app")), Map.of(WRITTEN, 100.0)));
            given.add(new Quota(new QuotaEntity(named("ann"), named("other")), Map.of(WRITTEN, 100.0)));
            given.add(new Quota(new QuotaEntity(NOBODY, named("other")), Map.of(WRITTEN, 100.0)));
            var table = QuotaTable.of(given);
            assertEquals(expected, table.find(WRITTEN, "ann", "app"), given::toString);
            assertEquals(Optional.empty(), table.find(QuotaKey.REQUESTS_PER_SECOND, "ann", "app"));
        }
    }

    /// Clients that wait as they are told, and are a little late each time.
    @Test
    void holdsWithinFivePercentOfEachMinute() {
        for (int seed = 0; seed < 50; seed++) {
            var random = new SplittableRandom(seed);
            var limit = Math.pow(10, random.nextDouble(4, 9));
            var name = "app-" + seed;
            limit(NOBODY, named(name), WRITTEN, limit);
            for (int minute = 0; minute < 5; minute++) {
                var endNanos = nowNanos + Duration.ofMinutes(1).toNanos();
                long bytes = 0;
                while (nowNanos < endNanos) {
                    long request = random.nextLong(1, (long) (limit * random.nextDouble(0.001, 1)) + 2);
                    bytes += request;
                    nowNanos += quotas.charge(client(name), WRITTEN, request).toNanos() + random.nextLong(5_000_000);
                }
                assertEquals(1, bytes / (60 * limit), 0.05, "minute " + minute + ", seed " + seed);
            }
        }
        assertTrue(registry.get("weirlog.quota.delay")
                        .tag("quota", "bytes_written_per_second")
                        .timer()
                        .count()
                > 0);
    }

    @Test
    void whoHasNoQuotaCostsNothing() {
        assertFalse(quotas.limits(client("app"), WRITTEN));
        assertEquals(Duration.ZERO, quotas.charge(client("app"), WRITTEN, 1L << 60));
        limit(NOBODY, named("other"), WRITTEN, 1);
        assertEquals(Duration.ZERO, quotas.charge(client("app"), WRITTEN, 1L << 60));
        assertEquals(0, quotas.rateCount());
    }

    @Test
    void eachHasItsOwnShareOfADefault() {
        limit(NOBODY, EACH, WRITTEN, 100);
        assertEquals(Duration.ofSeconds(1), quotas.charge(client("greedy"), WRITTEN, 200));
        assertEquals(Duration.ZERO, quotas.charge(client("modest"), WRITTEN, 100));
        limit(named(ClientIdentity.ANONYMOUS), NOBODY, WRITTEN, 100);
        assertEquals(Duration.ZERO, quotas.charge(client("one"), WRITTEN, 100));
        assertEquals(Duration.ofSeconds(1), quotas.charge(client("another of the same user"), WRITTEN, 100));
    }

    @Test
    void anotherLimitBeginsAnew() {
        limit(NOBODY, EACH, WRITTEN, 1);
        assertTrue(quotas.charge(client("app"), WRITTEN, 1_000_000).toMinutes() >= 59);
        limit(NOBODY, EACH, WRITTEN, 1_000_000);
        assertEquals(Duration.ZERO, quotas.charge(client("app"), WRITTEN, 1_000_000));
        change(new AccessEvent.QuotaDeleted(new QuotaEntity(NOBODY, EACH)));
        assertEquals(Duration.ZERO, quotas.charge(client("app"), WRITTEN, 1L << 60));
    }

    @Test
    void keepsABoundedNumberOfAccountsAndForgetsIdleOnes() {
        limit(NOBODY, EACH, WRITTEN, 100);
        for (int i = 0; i < 2 * Quotas.RATES_MAX; i++) {
            quotas.charge(client("app-" + i), WRITTEN, 150);
        }
        assertEquals(Quotas.RATES_MAX + 1, quotas.rateCount(), "the others share one");
        assertTrue(quotas.charge(client("one more"), WRITTEN, 0).compareTo(Duration.ofMinutes(59)) > 0);
        nowNanos += Duration.ofSeconds(2).toNanos();
        assertEquals(Duration.ZERO, quotas.charge(client("one more"), WRITTEN, 100));
        assertEquals(2, quotas.rateCount());
    }

    @Test
    void whoeverMakesUpNamesTakesNoAccountFromOthers() {
        limit(NOBODY, EACH, WRITTEN, 100);
        limit(NOBODY, named("loader"), WRITTEN, 100);
        limit(named("ann"), NOBODY, WRITTEN, 100);
        for (int i = 0; i <= Quotas.RATES_MAX; i++) {
            quotas.charge(client("app-" + i), WRITTEN, 1_000);
        }
        assertEquals(Duration.ZERO, quotas.charge(client("loader"), WRITTEN, 100));
        assertEquals(Duration.ZERO, quotas.charge(client("app").provedToBe("ann"), WRITTEN, 100));
    }

    @Test
    void whatIsReservedAndNotUsedCostsNothing() {
        limit(NOBODY, EACH, WRITTEN, 100);
        quotas.adjust(client("app"), WRITTEN, 300);
        assertEquals(Duration.ofSeconds(4), quotas.charge(client("app"), WRITTEN, 200));
        quotas.adjust(client("app"), WRITTEN, -300);
        assertEquals(Duration.ofSeconds(1), quotas.charge(client("app"), WRITTEN, 0));
        quotas.adjust(client("app"), WRITTEN, -1_000_000);
        assertEquals(Duration.ofSeconds(1), quotas.charge(client("app"), WRITTEN, 200), "no more is saved up");
    }

    @Test
    void refusesPartitionsBeyondThoseOfAMinute() {
        limit(NOBODY, EACH, QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 60);
        assertEquals(Duration.ZERO, quotas.admit(client("app"), QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 60));
        assertEquals(Duration.ZERO, quotas.admit(client("app"), QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 10));
        assertEquals(Duration.ofSeconds(10), quotas.admit(client("app"), QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 1));
        assertEquals(1, registry.get("weirlog.quota.refused").counter().count());
    }
}
