package io.weirlog.server.delay;

import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.v1.DescribeQueueResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/// The delayed jobs of the whole cluster.
///
/// Jobs that move between two partitions of `__delayed` are briefly counted in neither. Each move appends to both logs,
/// so a sum is exact if two consecutive samples see the same log ends. Under load that may never happen. Each topic
/// then gets its largest count from several samples, which together last longer than a move.
///
/// @param jobs the job counts, keyed by topic id as text
/// @param gone the jobs of deleted topics, by name
/// @param dropped the part of `gone` that no restore can bring back
public record DelayedCensus(Map<String, Long> jobs, Map<String, Long> gone, Map<String, Long> dropped) {
    public static final DelayedCensus NONE = new DelayedCensus(Map.of(), Map.of(), Map.of());

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final long SPAN_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    /// Counts the jobs, and blocks meanwhile. The result is empty if a sample fails.
    ///
    /// @param leaders asks the leaders of `__delayed`, and returns nothing unless all have counted their backlogs
    public static Optional<DelayedCensus> take(Supplier<List<ObserveBrokerResponse>> leaders) {
        long endNanos = System.nanoTime() + SPAN_NANOS;
        var largest = new HashMap<String, Long>();
        List<ObserveBrokerResponse> previous = List.of();
        for (var answers = leaders.get(); !answers.isEmpty(); answers = leaders.get()) {
            var jobs = sum(answers, ObserveBrokerResponse::getDelayedJobsMap);
            jobs.forEach((topic, count) -> largest.merge(topic, count, Math::max));
            boolean resting = answers.stream().allMatch(ObserveBrokerResponse::hasDelayedLogEnds);
            boolean exact = resting && answers.equals(previous);
            if (exact || System.nanoTime() - endNanos >= 0) {
                return Optional.of(new DelayedCensus(
                        exact ? jobs : largest,
                        sum(answers, ObserveBrokerResponse::getDelayedJobsGoneMap),
                        sum(answers, ObserveBrokerResponse::getDelayedJobsDroppedMap)));
            }
            if (!resting) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            previous = answers;
        }
        return Optional.empty();
    }

    private static Map<String, Long> sum(
            List<ObserveBrokerResponse> answers, Function<ObserveBrokerResponse, Map<String, Long>> figure) {
        var sums = new HashMap<String, Long>();
        answers.forEach(answer -> figure.apply(answer).forEach((topic, count) -> sums.merge(topic, count, Long::sum)));
        return sums;
    }

    /// Returns the description with the delayed jobs of the queue's topics.
    public DescribeQueueResponse addTo(DescribeQueueResponse queue, MetadataImage image) {
        long waiting = 0;
        long lost = 0;
        for (var one : queue.getSummary().getTopicsList()) {
            waiting += image.topic(one.getTopic())
                    .map(topic -> jobs.get(topic.id().value().toString()))
                    .orElse(0L);
            lost += gone.getOrDefault(one.getTopic(), 0L);
        }
        var response = queue.toBuilder();
        response.getSummaryBuilder().getFiguresBuilder().setDelayed(waiting).setDelayedGone(lost);
        return response.build();
    }
}
