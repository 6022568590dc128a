package io.weirlog.coordinator.queue.message;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/// One page of a queue's unfinished jobs, in the order of their places.
///
/// @param letterOffsets for each partition of the dead topic, the offset at which the next kick begins
/// @param kickedLetters the letters after these offsets that were kicked alone
public record JobList(List<Job> jobs, Map<Integer, Long> letterOffsets, List<Place> kickedLetters) {
    public static final int JOBS_MAX = 1000;

    /// The states of [QueueDescription.Backlog], where unread records are ready.
    public enum State {
        READY,
        LEASED,
        WAITING,
        BLOCKED,
        PENDING,
        DYING
    }

    public record Place(String topic, int partition, long offset) {
        public static final Comparator<Place> ORDER = Comparator.comparing(Place::topic)
                .thenComparingInt(Place::partition)
                .thenComparingLong(Place::offset);
    }

    /// @param holder the worker that holds the job; empty if there is none, or it has no name
    /// @param dueWallMillis when the job's wait for a retry ends
    public record Job(Place place, State state, int attempts, String holder, OptionalLong dueWallMillis) {}

    /// @param from the first place that the page may have
    public record Query(Set<String> topics, Set<State> states, Place from, int jobsMax) {}
}
