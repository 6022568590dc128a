package io.weirlog.server.delay;

import io.weirlog.coordinator.delay.StepMover;
import io.weirlog.coordinator.delay.Tally;
import io.weirlog.server.coordinator.Leadership;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// The delayed records in the steps that this broker leads, as their movers last reported. Thread-safe.
public final class DelayedCounts {
    private final Map<Leadership, Step> steps = new ConcurrentHashMap<>();

    private record Step(List<Tally.Count> counts, long droppedRecords, boolean complete) {}

    public void report(Leadership step, StepMover mover) {
        steps.put(step, new Step(mover.counts(), mover.checkpoint().droppedRecords(), mover.hasCountedBacklog()));
    }

    /// Returns false while a mover is reading its backlog, or cannot read it.
    public boolean isComplete() {
        return steps.values().stream().allMatch(Step::complete);
    }

    public void remove(Leadership step) {
        steps.remove(step);
    }

    /// Sums one figure of all steps, by a topic's name or id.
    public <K> Map<K, Long> sum(Function<Tally.Count, K> key, ToLongFunction<Tally.Count> figure) {
        return steps.values().stream()
                .flatMap(step -> step.counts().stream())
                .collect(Collectors.groupingBy(key, Collectors.summingLong(figure)));
    }

    long overdueRecords() {
        return steps.values().stream()
                .flatMap(step -> step.counts().stream())
                .mapToLong(Tally.Count::overdueRecords)
                .sum();
    }

    /// Returns how many records these steps have ever dropped, under any leader.
    long droppedRecords() {
        return steps.values().stream().mapToLong(Step::droppedRecords).sum();
    }
}
