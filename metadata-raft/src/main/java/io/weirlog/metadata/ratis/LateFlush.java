package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides when a leader hands over because of its disk. Ratis commits no further than the leader's own flush, and
/// its heartbeats continue, so a leader with a hung disk would stop the metadata for good.
///
/// It times one unflushed entry after the other. The leader hands over if that entry is overdue, and a majority
/// without the leader stored it in a fraction of the time. So leadership stays where all disks are slow alike.
final class LateFlush {
    /// The factor by which the other voters must have flushed an entry faster than the leader.
    private static final int FASTER = 4;

    private final long timeoutMillis;

    /// One past the entry that is being timed; 0 if there is none.
    private long timedEnd;

    private long waitMillis;
    private OptionalLong othersMillis = OptionalLong.empty();

    /// A voter's view of its own log and of the other voters' progress.
    ///
    /// @param flushedEnd one past the last entry on its own disk
    /// @param matchEnds the replicated log ends of all other voters; empty unless it leads
    record Sight(long logEnd, long flushedEnd, Map<BrokerId, Long> matchEnds) {}

    LateFlush(long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    /// Returns the voter to hand over to now, if any.
    ///
    /// @param elapsedMillis the time since the last call, excluding pauses of the process
    Optional<BrokerId> step(long elapsedMillis, Sight sight) {
        if (sight.flushedEnd() >= timedEnd || sight.logEnd() < timedEnd) {
            timedEnd = sight.logEnd() > sight.flushedEnd() ? sight.logEnd() : 0;
            waitMillis = 0;
            othersMillis = OptionalLong.empty();
        } else {
            waitMillis += elapsedMillis;
        }
        var ahead = sight.matchEnds().entrySet().stream()
                .filter(voter -> voter.getValue() >= timedEnd)
                .toList();
        if (timedEnd == 0 || 2 * ahead.size() <= sight.matchEnds().size() + 1) {
            return Optional.empty();
        }
        othersMillis = OptionalLong.of(othersMillis.orElse(waitMillis));
        if (waitMillis < Math.max(timeoutMillis, FASTER * othersMillis.getAsLong())) {
            return Optional.empty();
        }
        return ahead.stream()
                .max(Map.Entry.<BrokerId, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }

    /// How long the timed entry has been waiting for the disk.
    long waitMillis() {
        return waitMillis;
    }
}
