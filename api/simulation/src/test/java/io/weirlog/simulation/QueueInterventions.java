package io.weirlog.simulation;

import io.weirlog.simulation.JobHistory.Life;
import io.weirlog.simulation.JobHistory.Place;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The requests of a queue's operator, as far as the oracles must know them. Each is noted before it is sent. A request
/// without an answer may take effect at any later time.
final class QueueInterventions {
    static final long NEVER = Long.MAX_VALUE;

    final Set<Place> dropped = new HashSet<>();
    /// The times of the answers that have confirmed a drop.
    final Map<Place, Long> droppedMillis = new HashMap<>();
    /// A seek or a deletion may have passed the records of the first partition before this offset.
    long givenUpEnd;
    /// The seek took effect by this time; 0 without a seek.
    long soughtMillis;
    /// The last request that ends waits took effect by this time.
    long wokenMillis;

    long pausedMillis = NEVER;
    long resumedMillis = NEVER;
    long grownMillis = NEVER;
    /// The sum of the exact answers to kicks.
    long kickedMin;
    /// It includes the kicks without an answer.
    long kickedMax;

    private final QueuePlan plan;

    QueueInterventions(QueuePlan plan) {
        this.plan = plan;
    }

    boolean mayRepeat(JobHistory job) {
        return job.putMillis < soughtMillis;
    }

    /// Whether the job may have been taken from a worker that held it.
    boolean mayBeVoided(Life life) {
        return mayRepeat(life.job) || dropped.contains(life.place);
    }

    boolean mayBeCompacted(Life life) {
        return plan.compactsUnfinished() && life.job.sharesKey && !life.place.isLetter();
    }

    boolean mayBeGone(Life life) {
        var place = life.place;
        return mayBeCompacted(life)
                || (place.equals(Place.UNKNOWN)
                        ? givenUpEnd > 0 || !dropped.isEmpty()
                        : dropped.contains(place)
                                || (!place.isLetter() && place.partition() == 0 && place.offset() < givenUpEnd));
    }

    /// Whether the queue may have counted offsets that it never read. It cannot tell their markers from jobs.
    boolean mayCountMarkers() {
        return plan.compacted() || givenUpEnd > 0 || soughtMillis > 0;
    }
}
