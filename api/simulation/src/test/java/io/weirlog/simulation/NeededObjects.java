package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A4: knows which heads have named each object, and validates deletions against the oldest kept checkpoint.
final class NeededObjects {
    /// By key, the last metadata index at which a head named it.
    private final Map<String, Long> namedUntil = new HashMap<>();
    /// A deletion that has failed may still take effect.
    private final Set<String> doomed = new HashSet<>();
    /// A lost history had stopped naming these, so it may have deleted them.
    private final Set<String> released = new HashSet<>();

    private long floorIndex;

    void keepFrom(long index) {
        floorIndex = Math.max(floorIndex, index);
    }

    /// A head has changed at this metadata index.
    void replace(List<String> before, List<String> after, long index) {
        before.forEach(key -> namedUntil.put(key, index - 1));
        for (var key : vouchedFor(after)) {
            check(!doomed.contains(key), "A4: a head names %s, which a sweep has deleted", key);
            namedUntil.put(key, Long.MAX_VALUE);
        }
    }

    /// The metadata go back, and their heads may name objects again.
    void rollBack() {
        namedUntil.forEach((key, index) -> {
            if (index < Long.MAX_VALUE) {
                released.add(key);
            }
        });
        namedUntil.keySet().removeAll(released);
    }

    /// Returns those of a head's keys that must exist.
    List<String> vouchedFor(List<String> keys) {
        return keys.stream().filter(key -> !released.contains(key)).toList();
    }

    boolean isDoomed(String key) {
        return doomed.contains(key);
    }

    void deleting(String key) {
        check(
                namedUntil.getOrDefault(key, -1L) < floorIndex,
                "A4: %s is deleted, which a kept checkpoint or a head names",
                key);
        doomed.add(key);
    }
}
