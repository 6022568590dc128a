package io.weirlog.coordinator.queue;

import io.weirlog.common.Backoff;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.RequestChecks;
import io.weirlog.coordinator.queue.message.Start;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// Counts a queue's dead letters that are not kicked, by asking the leaders of its dead topic. It stops in each
/// partition at the end that the first answer reports, and keeps no records.
final class LetterScan {
    /// A scan gives up after this time without progress.
    static final long STALL_MILLIS = 8000;

    private static final Backoff BACKOFF = new Backoff(20, 1000);

    private final WorkQueue queue;
    private final long goal;
    private final LongSupplier tickets;
    private final Map<TopicPartition, Part> parts = new TreeMap<>();
    private long found;
    private Optional<Offer.Run> lastRun = Optional.empty();
    private long progressMillis;
    private String trouble = "a leader does not answer";

    /// @param end one past the last counted letter
    record Counted(Source source, long letters, long end) {}

    private static final class Part {
        private final Cursor cursor;
        private final long from;
        private Counted counted;
        private long next;
        private long end = Long.MAX_VALUE;
        private Optional<Demand> inFlight = Optional.empty();
        private long askMillis;
        private int failures;

        Part(Source source, long nowMillis) {
            cursor = source.cursor();
            from = firstUnkicked(source);
            next = from;
            counted = new Counted(source, 0, 0);
            askMillis = nowMillis;
        }

        boolean isUnchanged() {
            var source = counted.source();
            return from == firstUnkicked(source) && cursor.marks().singles().equals(source.singles());
        }

        boolean mayAsk() {
            return next < end && inFlight.isEmpty() && cursor.unresolved().isEmpty();
        }
    }

    /// @param goal the scan stops at this many letters
    LetterScan(WorkQueue queue, long goal, LongSupplier tickets, long nowMillis) {
        this.queue = queue;
        this.goal = goal;
        this.tickets = tickets;
        this.progressMillis = nowMillis;
        queue.deadSources().forEach(source -> parts.put(source.partition(), new Part(source, nowMillis)));
    }

    /// Restricts the scan to these partitions, up to these offsets. An empty list restricts nothing.
    void restrictTo(List<LetterState.Place> ends) {
        if (!ends.isEmpty()) {
            var offsets =
                    ends.stream().collect(Collectors.toMap(LetterState.Place::partition, LetterState.Place::offset));
            parts.forEach((partition, part) -> part.end = offsets.getOrDefault(partition, 0L));
        }
    }

    /// Lets a complete count go on to the present ends, unless a kick or a seek has outdated it.
    boolean resume(long nowMillis) {
        if (!isCurrent() || !parts.values().stream().allMatch(Part::isUnchanged)) {
            return false;
        }
        parts.values().forEach(part -> part.end = Long.MAX_VALUE);
        progressMillis = nowMillis;
        return true;
    }

    /// Returns the offset up to which the scan has counted a partition.
    Optional<Long> reached(Source source) {
        return Optional.ofNullable(parts.get(source.partition())).map(part -> part.next);
    }

    /// Returns the ends of the partitions that the scan has not finished.
    List<LetterState.Place> unfinished() {
        return parts.values().stream()
                .filter(part -> part.next < part.end)
                .map(part -> new LetterState.Place(part.counted.source().partition(), part.end))
                .toList();
    }

    long goal() {
        return goal;
    }

    static long firstUnkicked(Source source) {
        return Math.max(source.offset(), source.cursor().kick().end());
    }

    /// Returns false once the dead topic's cursors were added, removed, resolved or moved back.
    boolean isCurrent() {
        return queue.deadSources().count() == parts.size()
                && queue.deadSources().allMatch(source -> {
                    var part = parts.get(source.partition());
                    return part != null
                            && part.cursor.generation() == source.cursor().generation()
                            && part.cursor.unresolved().equals(source.cursor().unresolved())
                            && part.from <= firstUnkicked(source);
                });
    }

    long found() {
        return found;
    }

    /// Returns the run of the letter that was counted last.
    Optional<Offer.Run> lastRun() {
        return lastRun;
    }

    List<Counted> counted() {
        return parts.values().stream().map(part -> part.counted).toList();
    }

    /// Whether the scan has seen every letter.
    boolean isComplete() {
        return parts.values().stream().allMatch(part -> part.next >= part.end);
    }

    /// Returns why the scan has reached neither its goal nor the end.
    Optional<String> trouble() {
        return found >= goal || isComplete() ? Optional.empty() : Optional.of(trouble);
    }

    boolean isOver(long nowMillis) {
        return trouble().isEmpty() || nowMillis - progressMillis >= STALL_MILLIS;
    }

    long nextMillis() {
        return parts.values().stream()
                .filter(Part::mayAsk)
                .mapToLong(part -> part.askMillis)
                .reduce(progressMillis + STALL_MILLIS, Math::min);
    }

    void demand(Changes changes) {
        parts.forEach((partition, part) -> {
            if (part.mayAsk() && part.askMillis <= changes.nowMillis()) {
                var position = part.cursor.position();
                var demand = new Demand(
                        queue.name(),
                        partition,
                        tickets.getAsLong(),
                        new Start.At(new Offset(part.next)),
                        position.lastEpoch().filter(_ -> part.next == position.offset()),
                        (int) Math.min(goal - found, QueueLimits.JOBS_MAX),
                        0,
                        false,
                        false,
                        true,
                        true);
                part.inFlight = Optional.of(demand);
                changes.demand(demand);
            }
        });
    }

    void offered(Demand demand, Offer offer, Changes changes) {
        var part = parts.get(demand.partition());
        if (part == null || !part.inFlight.equals(Optional.of(demand))) {
            return;
        }
        part.inFlight = Optional.empty();
        switch (offer) {
            case Offer.Records records when RequestChecks.answers(demand, records) -> count(part, records, changes);
            case Offer.Records _ -> later(part, "a leader sent an invalid offer", changes);
            case Offer.Failed(var why, var _) -> later(part, RequestChecks.cut(why), changes);
            case Offer.Truncated truncated -> {
                Letters.shorten(part.counted.source(), truncated, changes);
                found -= part.counted.letters();
                part.counted = new Counted(part.counted.source(), 0, 0);
                part.next = part.from;
                // The feed moves the cursor back, which starts a new scan.
                queue.feed().restart(part.counted.source(), changes);
                later(part, "a partition was truncated", changes);
            }
        }
    }

    private void count(Part part, Offer.Records offer, Changes changes) {
        if (offer.logStart().value() > part.next) {
            queue.kicks().markTrimmed(true, changes);
        }
        part.end = Math.min(part.end, offer.end().value());
        for (var run : offer.without(part.counted.source().singles()).runs()) {
            long start = run.start().value();
            long present = Math.clamp(part.end - start, 0, run.count());
            long letters = Math.min(present, goal - found);
            if (letters > 0) {
                found += letters;
                lastRun = Optional.of(run);
                part.counted = new Counted(part.counted.source(), part.counted.letters() + letters, start + letters);
            }
            if (letters < present) {
                return;
            }
        }
        long next = Math.min(offer.next().value(), part.end); // A resumed scan must count the letters beyond the end.
        if (next > part.next) {
            part.next = next;
            part.failures = 0;
            progressMillis = changes.nowMillis();
        } else if (part.next < part.end) {
            later(part, "a transaction in the dead topic is still open", changes);
        }
    }

    private void later(Part part, String why, Changes changes) {
        trouble = why;
        part.askMillis = changes.nowMillis() + BACKOFF.millis(part.failures++);
    }
}
