package io.weirlog.server.backup;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Chooses among a cluster's checkpoints. All lists have the oldest first.
public final class CheckpointRetention {
    /// Old checkpoints are thinned out to this many per `archive.keep.ms`, and sweeps run as often.
    static final int STEPS = 4;

    /// The number of newest checkpoints that are kept, so that a restore has a fallback if the last one is damaged.
    private static final int NEWEST_KEPT = 3;

    private CheckpointRetention() {}

    /// Returns the checkpoints after a time, and the one that was current at that time.
    public static List<CheckpointKey> since(List<CheckpointKey> keys, long millis) {
        int first = Math.max(0, keys.size() - 1);
        while (first > 0 && keys.get(first).millis() > millis) {
            first--;
        }
        return keys.subList(first, keys.size());
    }

    /// Returns the newest checkpoint that is at least `keepMillis` old. Sweeps spare its objects and all later ones.
    ///
    /// The search ends at the first young checkpoint, because only a wrong clock can make a later one look old. It
    /// skips checkpoints dated in the future, which would otherwise stop all deletions.
    static Optional<CheckpointKey> floor(List<CheckpointKey> keys, long nowMillis, long keepMillis) {
        return keys.stream()
                .filter(key -> key.millis() <= nowMillis)
                .takeWhile(key -> key.millis() <= nowMillis - keepMillis)
                .reduce((_, later) -> later);
    }

    /// Returns the checkpoints that expire neither with the `newest` one nor one interval later.
    static List<CheckpointKey> kept(List<CheckpointKey> earlier, Checkpoint newest, long keepMillis) {
        var all = Stream.concat(earlier.stream(), Stream.of(newest.key())).toList();
        var kept = new LinkedHashSet<>(earlier);
        for (long laterMillis : List.of(0L, newest.body().getCheckpointIntervalMillis())) {
            expired(
                            all,
                            newest.key().millis() + laterMillis,
                            keepMillis,
                            newest.body().getUploadIntervalMillis(),
                            key -> newest.landmark(key).isPresent())
                    .forEach(kept::remove);
        }
        return List.copyOf(kept);
    }

    /// Returns the checkpoints before the [#floor], and those that neither a restore nor a later floor needs.
    static List<CheckpointKey> expired(
            List<CheckpointKey> keys,
            long nowMillis,
            long keepMillis,
            long uploadIntervalMillis,
            Predicate<CheckpointKey> isLandmark) {
        var usable = keys.subList(
                floor(keys, nowMillis, keepMillis).map(keys::indexOf).orElse(0), keys.size());
        var expired = new ArrayList<>(keys.subList(0, keys.size() - usable.size()));
        int recent = Math.max(
                NEWEST_KEPT, since(usable, nowMillis - uploadIntervalMillis).size());
        long stepMillis = Math.max(1, keepMillis / STEPS);
        for (int i = 1; i < usable.size() - recent; i++) {
            if (usable.get(i).millis() / stepMillis == usable.get(i - 1).millis() / stepMillis
                    && !isLandmark.test(usable.get(i))) {
                expired.add(usable.get(i));
            }
        }
        return expired;
    }
}
