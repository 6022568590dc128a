package io.weirlog.server.quota;

import io.weirlog.internal.v1.ThrottledClient;
import io.weirlog.server.request.ClientIdentity;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;

/// Remembers the clients that quotas have delayed in the last minutes, for `weirlog explain`. Thread-safe.
final class RecentThrottles {
    /// Beyond this, the client whose last delay is the oldest is forgotten.
    static final int CLIENTS_MAX = 50;

    static final long KEPT_MILLIS = Duration.ofMinutes(5).toMillis();

    private record Key(String principal, String clientId, String quota) {}

    private final LinkedHashMap<Key, ThrottledClient.Builder> clients = new LinkedHashMap<>();

    synchronized void delayed(ClientIdentity client, String quota, long waitMillis, long nowMillis) {
        var key = new Key(client.principalName(), client.clientId(), quota);
        var known = clients.get(key);
        if (known == null || isOver(known, nowMillis)) {
            known = ThrottledClient.newBuilder()
                    .setPrincipal(key.principal())
                    .setClientId(key.clientId())
                    .setQuota(key.quota())
                    .setFirstMillis(nowMillis);
        }
        known.setLastMillis(nowMillis + waitMillis)
                .setLongestWaitMillis(Math.max(waitMillis, known.getLongestWaitMillis()));
        clients.putLast(key, known);
        if (clients.size() > CLIENTS_MAX) {
            clients.pollFirstEntry();
        }
    }

    synchronized List<ThrottledClient> list(long nowMillis) {
        clients.values().removeIf(client -> isOver(client, nowMillis));
        return clients.values().stream().map(ThrottledClient.Builder::build).toList();
    }

    private static boolean isOver(ThrottledClient.Builder client, long nowMillis) {
        return nowMillis - client.getLastMillis() > KEPT_MILLIS;
    }
}
