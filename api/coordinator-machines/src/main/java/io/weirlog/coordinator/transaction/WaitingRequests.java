package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.Timetable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Holds requests that wait for a transaction to complete. Each is processed again then, or when it times out.
final class WaitingRequests {
    private final Map<TransactionalId, TreeMap<Long, Waiting>> byId = new HashMap<>();
    private final Map<Long, TransactionalId> ids = new HashMap<>();
    private final Timetable<Long> deadlines = new Timetable<>();

    /// @param request a copy of the request that will not wait again
    record Waiting(RequestNumber number, TransactionRequest.Patient request) {}

    void add(RequestNumber number, TransactionRequest.Patient request, long nowMillis) {
        byId.computeIfAbsent(request.id(), _ -> new TreeMap<>())
                .put(number.value(), new Waiting(number, request.atOnce()));
        ids.put(number.value(), request.id());
        deadlines.set(number.value(), nowMillis + Math.min(request.waitMillis(), TransactionConfig.WAIT_MILLIS_MAX));
    }

    boolean contains(TransactionalId id) {
        return byId.containsKey(id);
    }

    /// Removes and returns the requests that wait for the id, in arrival order.
    List<Waiting> ended(TransactionalId id) {
        var all = byId.remove(id);
        if (all == null) {
            return List.of();
        }
        all.keySet().forEach(number -> {
            ids.remove(number);
            deadlines.remove(number);
        });
        return List.copyOf(all.values());
    }

    /// Removes and returns the requests whose wait has timed out.
    List<Waiting> due(long nowMillis) {
        List<Waiting> due = new ArrayList<>();
        for (var number : deadlines.due(nowMillis)) {
            deadlines.remove(number);
            var id = ids.remove(number);
            var others = byId.get(id);
            if (others != null) {
                var waiting = others.remove(number);
                if (waiting != null) {
                    due.add(waiting);
                }
                if (others.isEmpty()) {
                    byId.remove(id);
                }
            }
        }
        return due;
    }

    OptionalLong nextMillis() {
        return deadlines.nextMillis();
    }
}
