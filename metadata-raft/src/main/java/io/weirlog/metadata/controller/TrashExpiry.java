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
/// Each controller watches the entries, whether or not it is active. It counts by the monotonic clock, so a jump of
/// the wall clock expires nothing. The age that an entry had at its first sighting counts only after an hour, and only
/// as far as the wall clock still confirms it. That leaves time for NTP or the other nodes to correct a wrong clock.
public final class TrashExpiry {
    static final long WATCH_MILLIS_MIN = 60 * 60 * 1000;

    /// By the index of each stamp.
    private Map<Long, Sighting> sightings = Map.of();

    private TrashTable watched = TrashTable.EMPTY;

    private record Sighting(long monotonicMillis, long ageMillis, long stampMillis) {}

    /// Returns the sweep that is due, if any. Only the active controller proposes it.
    public Optional<TrashRequest.Sweep> tick(MetadataImage image, long wallMillis, long monotonicMillis) {
        var trash = image.trash();
        watch(trash, wallMillis, monotonicMillis);
        long firstKept = sightings.entrySet().stream()
                .filter(one -> !hasExpired(one.getValue(), trash.keepMillis(), wallMillis, monotonicMillis))
                .mapToLong(Map.Entry::getKey)
                .min()
                .orElse(image.index() + 1);
        long expiredUpTo = image.isRecovering() ? 0 : firstKept - 1;
        boolean isDue = trash.entries()
                .anyMatch(
                        entry -> entry.stamps().anyMatch(stamp -> stamp.millis().isEmpty())
                                || expires(trash, entry, expiredUpTo));
        return isDue ? Optional.of(new TrashRequest.Sweep(wallMillis, expiredUpTo)) : Optional.empty();
    }

    private void watch(TrashTable trash, long wallMillis, long monotonicMillis) {
        if (trash.equals(watched)) {
            return;
        }
        var next = new HashMap<Long, Sighting>();
        trash.entries().flatMap(TrashEntry::stamps).forEach(stamp -> {
            long stampMillis = stamp.millis().orElse(wallMillis);
            var sighting = new Sighting(monotonicMillis, Math.max(0, wallMillis - stampMillis), stampMillis);
            next.put(stamp.index(), sightings.getOrDefault(stamp.index(), sighting));
        });
        sightings = next;
        watched = trash;
    }

    private static boolean hasExpired(Sighting first, long keepMillis, long wallMillis, long monotonicMillis) {
        long watchedMillis = monotonicMillis - first.monotonicMillis();
        long ageMillis = Math.min(first.ageMillis() + watchedMillis, wallMillis - first.stampMillis());
        return watchedMillis >= keepMillis || (watchedMillis >= WATCH_MILLIS_MIN && ageMillis >= keepMillis);
    }

    private static boolean expires(TrashTable trash, TrashEntry entry, long upToIndex) {
        return !trash.isBeingRestored(entry)
                && entry.deletion()
                        .map(deletion -> deletion.stamp().index() <= upToIndex)
                        .orElseGet(() -> entry.stamps().anyMatch(stamp -> stamp.index() <= upToIndex));
    }
}
