package io.weirlog.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Counts how much of a resource each owner holds. Its users decide how large a share may be. Thread-safe, and without
/// iteration, so pure machines may use it too.
public final class Shares<K> {
    /// Owners that hold nothing have no entry.
    private final Map<K, Long> held = new ConcurrentHashMap<>();

    /// Takes `amount` if the owner then holds at most `shareMax`. Otherwise takes nothing and returns false.
    public boolean tryTake(K owner, long amount, long shareMax) {
        boolean taken = amount == 0;
        while (!taken) {
            var before = held.get(owner);
            if (amount > shareMax - (before == null ? 0 : before)) {
                return false;
            }
            taken = before == null
                    ? held.putIfAbsent(owner, amount) == null
                    : held.replace(owner, before, before + amount);
        }
        return true;
    }

    /// Takes an amount whatever the share is, or gives it back if it is negative.
    public void add(K owner, long amount) {
        if (amount > 0) {
            held.merge(owner, amount, Long::sum);
        } else {
            held.computeIfPresent(owner, (key, before) -> before == -amount ? null : Long.valueOf(before + amount));
        }
    }

    public long heldBy(K owner) {
        return held.getOrDefault(owner, 0L);
    }

    /// Returns the number of owners that hold a part of the resource.
    public int owners() {
        return held.size();
    }
}
