package io.weirlog.server.quota;

import io.weirlog.metadata.access.CapacityQuotas;
import io.weirlog.server.QuotaProblems;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.Problem;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Counts the connections of each user at this broker, over all protocols, and refuses those beyond the user's quota.
/// It counts without a quota too, so that a new quota includes the connections that are open. Thread-safe.
public final class ConnectionQuotas {
    private final Supplier<CapacityQuotas> quotas;
    private final UserMeters meters;
    /// The connection slots, keyed by user and then by connection. The lock is taken once for each connection and user.
    private final Map<String, Map<Object, Place>> places = new HashMap<>();

    /// One connection of one user.
    private static final class Place {
        final Runnable uncount;
        int holders;

        Place(Runnable uncount) {
            this.uncount = uncount;
        }
    }

    public sealed interface Admission {
        /// @param leave releases the slot; the caller runs it exactly once
        record Admitted(Runnable leave) implements Admission {}

        record Refused(Problem problem) implements Admission {}
    }

    /// @param quotas returns the current quotas
    public ConnectionQuotas(Supplier<CapacityQuotas> quotas, UserMeters meters) {
        this.quotas = quotas;
        this.meters = meters;
    }

    /// Reserves a connection slot for the client's user. Callers with equal keys share one slot, until the last one
    /// leaves.
    public synchronized Admission admit(ClientIdentity client, Object connection) {
        var user = client.principalName();
        var held = places.computeIfAbsent(user, _ -> new HashMap<>());
        var max = quotas.get().connectionsMax(user);
        if (!held.containsKey(connection) && max.isPresent() && held.size() >= max.get()) {
            return new Admission.Refused(QuotaProblems.connections(user, held.size(), max.get()));
        }
        var place = held.computeIfAbsent(connection, _ -> new Place(meters.connected(client)));
        place.holders++;
        return new Admission.Admitted(() -> leave(user, connection, place));
    }

    private synchronized void leave(String user, Object connection, Place place) {
        if (--place.holders == 0) {
            place.uncount.run();
            places.computeIfPresent(user, (_, held) -> {
                held.remove(connection);
                return held.isEmpty() ? null : held;
            });
        }
    }

    /// Returns the number of connections of each user that has any.
    public synchronized Map<String, Integer> counts() {
        return places.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, user -> user.getValue().size()));
    }
}
