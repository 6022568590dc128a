package io.weirlog.simulation;

import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// All that clients know of one job. The job has a life for its first record, and another for each kicked letter.
final class JobHistory {
    final String name;
    final long putMillis;
    final long dueWallMillis;
    /// Whether later jobs may have its key.
    final boolean sharesKey;
    /// In the order in which they ran.
    final NavigableMap<Place, Life> lives = new TreeMap<>();

    boolean acknowledged;

    /// The metadata index at the acknowledgement of a delayed job.
    long delayedIndex = Long.MAX_VALUE;
    /// From this time on the job is known to be in its topic.
    long arrivedMillis = Long.MAX_VALUE;

    enum End {
        DONE,
        RESULT,
        LETTER
    }

    /// The position of a record. Letters sort after jobs.
    record Place(String topic, int partition, long offset) implements Comparable<Place> {
        /// Stands for a record that was removed before any client saw it.
        static final Place UNKNOWN = new Place(SimQueues.NAME, 0, -1);

        private static final Comparator<Place> ORDER = Comparator.comparing(Place::isLetter)
                .thenComparingInt(Place::partition)
                .thenComparingLong(Place::offset);

        static Place of(Job job) {
            return new Place(job.getTopic(), job.getPartition(), job.getRecord().getOffset());
        }

        boolean isLetter() {
            return topic.equals(SimQueues.OUTCOMES);
        }

        @Override
        public int compareTo(Place that) {
            return ORDER.compare(this, that);
        }

        @Override
        public String toString() {
            return topic + "-" + partition + "@" + offset;
        }
    }

    static final class Life {
        final JobHistory job;
        final Place place;
        final Set<JobOutcome> reported = EnumSet.noneOf(JobOutcome.class);
        final List<End> confirmed = new ArrayList<>();
        /// It was unfinished at this time, because a take of that time got it.
        long unfinishedMillis;

        long finishedMillis = Long.MAX_VALUE;

        Life(JobHistory job, Place place) {
            this.job = job;
            this.place = place;
        }

        @Override
        public String toString() {
            return job + " at " + place;
        }
    }

    JobHistory(String name, long putMillis, long dueWallMillis, boolean sharesKey) {
        this.name = name;
        this.putMillis = putMillis;
        this.dueWallMillis = dueWallMillis;
        this.sharesKey = sharesKey;
    }

    Life at(Place place) {
        return lives.computeIfAbsent(place, _ -> new Life(this, place));
    }

    @Override
    public String toString() {
        return name;
    }
}
