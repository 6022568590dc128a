package io.weirlog.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a group's commits behind the records of the last poll that the program has not handled. Only one thread may
/// use it at a time.
final class LastPoll {
    private static final Logger LOG = LoggerFactory.getLogger(LastPoll.class);

    private final GroupOptions options;
    private final GroupAssignments assignments;
    private final PartitionReader reader;
    /// The offsets below which the program has decided by itself, with a commit or a seek.
    private final Map<PartitionRef, Long> decided = new HashMap<>();

    private @Nullable PolledRecords records;
    private boolean warned;
    private boolean warnedOfGuess;

    LastPoll(GroupOptions options, GroupAssignments assignments, PartitionReader reader) {
        this.options = options;
        this.assignments = assignments;
        this.reader = reader;
    }

    void returned(PolledRecords polled) {
        records = polled;
        polled.follow(true);
        decided.clear();
    }

    void forget() {
        if (records != null) {
            records.follow(false);
        }
        records = null;
    }

    void committed(PartitionRef partition, long nextOffset) {
        decided.merge(partition, nextOffset, Math::max);
    }

    void sought(PartitionRef partition) {
        decided.put(partition, Long.MAX_VALUE);
    }

    /// Marks the records as processed that a commit without offsets covers now.
    void confirm() {
        var unhandled = unhandled(PolledRecords.Moment.COMMIT);
        assignments.confirm();
        unhandled.forEach(assignments::confirm);
        if (records == null) {
            return;
        }
        for (var reading : assignments.readings()) {
            committed(reading.partition(), unhandled.getOrDefault(reading.partition(), reading.position()));
        }
    }

    /// Moves the positions back to the unhandled records, so that everything before the positions is processed.
    void settle(PolledRecords.Moment moment) {
        var unhandled = unhandled(moment);
        if (records != null && !unhandled.isEmpty()) {
            records.withdraw();
            if (moment == PolledRecords.Moment.POLL && !warned) {
                warned = true;
                LOG.warn(
                        "a loop or stream ended early, so {} come again: to skip records, loop over a copy{}",
                        unhandled,
                        options.alwaysRepeat() ? "" : " or set repeatUnfinished(false)");
            }
        }
        rewind(unhandled);
    }

    /// Makes polls return the records from these offsets on again, if their partitions are still assigned.
    void rewind(Map<PartitionRef, Long> offsets) {
        forget();
        offsets.forEach(
                (partition, offset) -> beyond(partition, offset).ifPresent(reading -> reader.rewind(reading, offset)));
    }

    private Map<PartitionRef, Long> unhandled(PolledRecords.Moment moment) {
        if (records == null) {
            return Map.of();
        }
        var unfinished = undecided(records.unfinished(moment));
        if (options.alwaysRepeat()) {
            return unfinished;
        }
        var guessed = undecided(records.unhandled(moment));
        unfinished.forEach((partition, offset) -> {
            if (!warnedOfGuess && offset < guessed.getOrDefault(partition, Long.MAX_VALUE)) {
                warnedOfGuess = true;
                LOG.warn(
                        "a loop or stream of group {} ended early at {}@{}, but that record counts as handled, and later"
                                + " ones may too: to get them again, set alwaysRepeat(true); to search, use a copy",
                        options.groupId(),
                        partition,
                        offset);
            }
        });
        return guessed;
    }

    private Map<PartitionRef, Long> undecided(Map<PartitionRef, Long> left) {
        var offsets = new HashMap<>(left);
        offsets.replaceAll((partition, offset) -> Math.max(offset, decided.getOrDefault(partition, 0L)));
        offsets.entrySet()
                .removeIf(entry -> beyond(entry.getKey(), entry.getValue()).isEmpty());
        return offsets;
    }

    private Optional<PartitionReading> beyond(PartitionRef partition, long offset) {
        return assignments
                .reading(partition)
                .filter(reading -> !assignments.hasLost(partition) && reading.position() > offset);
    }
}
