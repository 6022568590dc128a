package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Decides which brokers get their leaderships back before the next periodic check. A broker must have been ready for
/// them for 30 s without a break. It gets them early at most once in ten minutes, so that leaders do not follow a
/// flapping broker back and forth.
final class EarlyReturns {
    private static final long LOOK_MILLIS = 1_000;
    private static final long READY_MILLIS_MIN = 30_000;
    private static final long AGAIN_MILLIS_MIN = 600_000;

    private final Map<BrokerId, Long> readySinceMillis = new TreeMap<>();
    private final Map<BrokerId, Long> returnedMillis = new TreeMap<>();
    private long nextLookMillis = Long.MIN_VALUE;
    private long lookedIndex;

    /// Returns whether to call [#due] now. Finding the ready brokers visits all partitions, so it is not done while
    /// nothing changes.
    boolean looks(MetadataImage image, long nowMillis) {
        if (nowMillis < nextLookMillis || (image.index() == lookedIndex && readySinceMillis.isEmpty())) {
            return false;
        }
        nextLookMillis = nowMillis + LOOK_MILLIS;
        lookedIndex = image.index();
        return true;
    }

    /// @param ready the brokers that lead too little, and could lead every partition that prefers them
    List<BrokerId> due(Set<BrokerId> ready, long nowMillis) {
        returnedMillis.values().removeIf(millis -> nowMillis - millis >= AGAIN_MILLIS_MIN);
        ready.forEach(broker -> readySinceMillis.putIfAbsent(broker, nowMillis));
        readySinceMillis.keySet().removeIf(broker -> !ready.contains(broker) || returnedMillis.containsKey(broker));
        var due = readySinceMillis.entrySet().stream()
                .filter(since -> nowMillis - since.getValue() >= READY_MILLIS_MIN)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(broker -> returnedMillis.put(broker, nowMillis));
        return due;
    }

    void clear() {
        readySinceMillis.clear();
        returnedMillis.clear();
        lookedIndex = 0;
    }
}
