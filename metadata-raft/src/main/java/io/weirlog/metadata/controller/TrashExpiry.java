package io.weirlog.metadata.controller;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.metadata.image.TrashTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Decides when the entries of the trash get their times, and when they expire. Pure; not thread-safe.
///
/// Each controller watches the entries, whether or not it is active. It reads the wall clock once for each entry, and
/// then counts by the monotonic clock, so a jump of the wall clock expires nothing. A controller that starts cannot
/// tell a wrong clock from a long stop, so it lets nothing expire in its first hour.
public final class TrashExpiry {
    static final long WATCH_MILLIS_MIN = 60 * 60 * 1000;

    /// By the index of each stamp.
    private Map<Long, Sighting> sightings = Map.of();

    private TrashTable watched = TrashTable.EMPTY;

    private record Sighting(long monotonicMillis, long ageMillis) {}

    /// Returns the sweep that is due, if any. Only the active controller proposes it.
    public Optional<TrashRequest.Sweep> tick(MetadataImage image, long wallMillis, long monotonicMillis) {
        var trash = image.trash();
        watch(trash, wallMillis, monotonicMillis);
        long firstKept = sightings.entrySet().stream()
                .filter(one -> !hasExpired(one.getValue(), trash.keepMillis(), monotonicMillis))
                .mapToLong(Map.Entry::getKey)
                .min()
                .orElse(image.index() + 1);
        long expiredUpTo = image.isRecovering() ? 0 : firstKept - 1;
        boolean isDue = trash.entries()
                .anyMatch(entry ->
                        entry.stamps().anyMatch(stamp -> stamp.millis().isEmpty()) || expires(entry, expiredUpTo));
        return isDue ? Optional.of(new TrashRequest.Sweep(wallMillis, expiredUpTo)) : Optional.empty();
    }

    private void watch(TrashTable trash, long wallMillis, long monotonicMillis) {
        if (trash.equals(watched)) {
            return;
        }
        var next = new HashMap<Long, Sighting>();
        trash.entries().flatMap(TrashEntry::stamps).forEach(stamp -> {
            long ageMillis = Math.max(0, wallMillis - stamp.millis().orElse(wallMillis));
            next.put(stamp.index(), sightings.getOrDefault(stamp.index(), new Sighting(monotonicMillis, ageMillis)));
        });
        sightings = next;
        watched = trash;
    }

    private static boolean hasExpired(Sighting first, long keepMillis, long monotonicMillis) {
        long watchedMillis = monotonicMillis - first.monotonicMillis();
        return watchedMillis >= Math.min(keepMillis, WATCH_MILLIS_MIN)
                && watchedMillis >= keepMillis - first.ageMillis();
    }

    private static boolean expires(TrashEntry entry, long upToIndex) {
        return entry.restore().isEmpty()
                && entry.deletion()
                        .map(deletion -> deletion.stamp().index() <= upToIndex)
                        .orElseGet(() -> entry.stamps().anyMatch(stamp -> stamp.index() <= upToIndex));
    }
}
