package io.weirlog.server.delay;

import com.google.common.base.Suppliers;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.StepLog;
import io.weirlog.coordinator.delay.StepMover;
import io.weirlog.coordinator.delay.Tally;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.coordinator.Leadership;
import io.weirlog.server.partition.RestoredTopics;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Counts the records in the `__delayed` partitions that this broker leads, from their movers' reports. Thread-safe.
public final class DelayedCounts {
    /// Dividing the deleted topics scans all live ones, which is too slow to repeat for each parcel.
    private static final long TRASHED_FRESH_MILLIS = 500;

    private final Map<Leadership, Step> steps = new ConcurrentHashMap<>();

    private final Supplier<MetadataImage> images;
    private final Supplier<TrashedJobs> trashed;

    private record Step(
            List<Tally.Count> counts,
            StepLog.Checkpoint checkpoint,
            boolean complete,
            long countedOffset,
            Arrivals arrivals,
            StepLog log) {
        boolean coversItsLog() {
            try {
                return countedOffset >= log.endOffset();
            } catch (UncheckedIOException notLeading) {
                return false;
            }
        }
    }

    /// The records in one step.
    ///
    /// @param isCounted whether the mover has counted the records that it found at its start
    public record Backlog(TopicPartition step, List<Tally.Count> counts, boolean isCounted, Arrivals arrivals) {}

    /// @param freeBytes returns the room on this broker's disks
    public DelayedCounts(Supplier<MetadataImage> images, LongSupplier freeBytes) {
        this.images = images;
        this.trashed = Suppliers.memoizeWithExpiration(
                () -> TrashedJobs.of(images.get(), counts().toList(), freeBytes.getAsLong()),
                Duration.ofMillis(TRASHED_FRESH_MILLIS));
    }

    public void report(Leadership step, StepMover mover, StepLog log) {
        var arrivals = Optional.ofNullable(steps.get(step)).map(Step::arrivals).orElseGet(Arrivals::new);
        arrivals.add(mover.arrivedOffset(), mover.arrivedRecords());
        steps.put(
                step,
                new Step(
                        mover.counts(),
                        mover.checkpoint(),
                        mover.hasCountedBacklog(),
                        mover.countedOffset(),
                        arrivals,
                        log));
    }

    public List<Backlog> backlogs() {
        return steps.entrySet().stream()
                .map(one -> new Backlog(
                        one.getKey().partition(),
                        valid(one.getValue()).toList(),
                        one.getValue().complete(),
                        one.getValue().arrivals()))
                .toList();
    }

    /// Adds this broker's share of a [DelayedCensus].
    public void describe(ObserveBrokerResponse.Builder response) {
        var image = images.get();
        var reports = List.copyOf(steps.values());
        var jobs = new HashMap<String, Long>();
        var gone = new HashMap<String, Long>();
        reports.forEach(
                step -> step.checkpoint().drops().forEach(drop -> gone.merge(drop.topic(), drop.records(), Long::sum)));
        response.putAllDelayedJobsDropped(gone);
        for (var step : reports) {
            for (var count : valid(step).toList()) {
                image.topic(count.topicId())
                        .or(() -> RestoredTopics.successor(image, count.topicId(), count.topic()))
                        .ifPresentOrElse(
                                topic -> jobs.merge(topic.id().value().toString(), count.records(), Long::sum),
                                () -> gone.merge(count.topic(), count.records(), Long::sum));
            }
        }
        response.putAllDelayedJobs(jobs)
                .putAllDelayedJobsGone(gone)
                .setDelayedJobsIncomplete(!reports.stream().allMatch(Step::complete));
        if (reports.stream().allMatch(Step::coversItsLog)) {
            response.setDelayedLogEnds(
                    reports.stream().mapToLong(Step::countedOffset).sum());
        }
    }

    public void remove(Leadership step) {
        steps.remove(step);
    }

    private Stream<Tally.Count> counts() {
        return steps.values().stream().flatMap(this::valid);
    }

    /// Leaves out the void records, which stay until their mover reaches them.
    private Stream<Tally.Count> valid(Step step) {
        var image = images.get();
        return step.counts().stream()
                .filter(count -> image.topic(count.topicId())
                        .filter(topic -> RestoredTopics.isVoid(image, topic, count.generation()))
                        .isEmpty());
    }

    /// Returns whether the trash has no room for the records of a deleted topic.
    public boolean isEvicted(TopicId deleted) {
        return trashed.get().evicted().contains(deleted);
    }

    /// Sums one figure over this broker's `__delayed` partitions, grouped by topic name or id. It leaves out the
    /// records that only the trash keeps.
    public <K> Map<K, Long> sum(Function<Tally.Count, K> key, ToLongFunction<Tally.Count> figure) {
        var hidden = trashed.get().hidden();
        return counts().filter(count -> !hidden.contains(count.topicId()))
                .collect(Collectors.groupingBy(key, Collectors.summingLong(figure)));
    }

    /// Counts the overdue records, except those that wait for a restore or a promotion, which may never happen.
    long overdueRecords() {
        var image = images.get();
        return counts().filter(count -> image.topic(count.topicId())
                        .filter(topic -> RestoredTopics.closedByMirror(topic).isEmpty())
                        .isPresent())
                .mapToLong(Tally.Count::overdueRecords)
                .sum();
    }

    /// Returns how many records this broker's `__delayed` partitions have ever dropped, under any leader.
    /// Those that only the trash keeps are included.
    long droppedRecords() {
        var hidden = trashed.get().hidden();
        return steps.values().stream()
                .mapToLong(step -> step.checkpoint().droppedRecords()
                        + step.counts().stream()
                                .filter(count -> hidden.contains(count.topicId()))
                                .mapToLong(Tally.Count::records)
                                .sum())
                .sum();
    }
}
