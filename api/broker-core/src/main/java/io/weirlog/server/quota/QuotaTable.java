package io.weirlog.server.quota;

import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Maps clients to their limits. It is rebuilt when the quotas change. Thread-safe.
final class QuotaTable {
    static final QuotaTable EMPTY = new QuotaTable(Map.of());

    /// The number of clients whose limits are cached, since each request needs them several times. The limits of
    /// further clients are looked up each time.
    private static final int REMEMBERED_MAX = 10_000;

    private final Map<QuotaKey, Limits> limits;
    private final Map<Client, Map<QuotaKey, Limit>> remembered = new ConcurrentHashMap<>();

    private record Client(String user, String clientId) {}

    /// @param kinds the kinds of quotas in use; most clusters use one or two
    private record Limits(Set<Precedence> kinds, Map<QuotaEntity, Double> byEntity) {}

    /// @param counted the entity whose clients share the limit
    /// @param value the limit in the unit of its key
    /// @param ofEachClientId whether the limit applies separately to every client id
    record Limit(QuotaEntity counted, double value, boolean ofEachClientId) {}

    private QuotaTable(Map<QuotaKey, Limits> limits) {
        this.limits = limits;
    }

    static QuotaTable of(Collection<Quota> quotas) {
        var limits = new EnumMap<QuotaKey, Limits>(QuotaKey.class);
        for (var quota : quotas) {
            quota.limits().forEach((key, value) -> {
                var of =
                        limits.computeIfAbsent(key, _ -> new Limits(EnumSet.noneOf(Precedence.class), new HashMap<>()));
                of.kinds.add(Precedence.of(quota.entity()));
                of.byEntity.put(quota.entity(), value);
            });
        }
        limits.remove(QuotaKey.REQUEST_PERCENTAGE);
        return limits.isEmpty() ? EMPTY : new QuotaTable(limits);
    }

    boolean isEmpty() {
        return limits.isEmpty();
    }

    Optional<Limit> find(QuotaKey key, String user, String clientId) {
        var client = new Client(user, clientId);
        var known = remembered.get(client);
        if (known == null) {
            known = look(client);
            if (remembered.size() < REMEMBERED_MAX) {
                remembered.put(client, known);
            }
        }
        return Optional.ofNullable(known.get(key));
    }

    private Map<QuotaKey, Limit> look(Client client) {
        var found = new EnumMap<QuotaKey, Limit>(QuotaKey.class);
        limits.forEach((key, of) -> {
            for (var kind : of.kinds) {
                var value = of.byEntity.get(kind.entity(client.user, client.clientId));
                if (value != null) {
                    var counted = kind.counted(client.user, client.clientId);
                    found.put(key, new Limit(counted, value, kind.isOfEachClientId()));
                    return;
                }
            }
        });
        return found;
    }
}
