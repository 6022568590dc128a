package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Which leader epoch wrote from which offset on (KIP-101): epochs and start offsets both strictly increase (R4).
/// Immutable.
record EpochHistory(List<Entry> entries) {
    static final EpochHistory EMPTY = new EpochHistory(List.of());

    record Entry(LeaderEpoch epoch, Offset start) {}

    EpochHistory {
        entries = List.copyOf(entries);
        for (var i = 1; i < entries.size(); i++) {
            var previous = entries.get(i - 1);
            var entry = entries.get(i);
            Invariant.check(
                    entry.epoch().isAfter(previous.epoch()) && entry.start().isAfter(previous.start()),
                    "R4: epoch entry %s follows %s",
                    entry,
                    previous);
        }
    }

    Optional<LeaderEpoch> latest() {
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(entries.getLast().epoch());
    }

    Optional<LeaderEpoch> earliest() {
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(entries.getFirst().epoch());
    }

    /// Returns the start offset of the earliest epoch.
    Optional<Offset> start() {
        return entries.stream().findFirst().map(Entry::start);
    }

    /// Returns the start offsets of all epochs.
    Set<Long> starts() {
        return entries.stream().map(entry -> entry.start().value()).collect(Collectors.toSet());
    }

    /// The epoch that wrote an offset; empty before the first known one.
    Optional<LeaderEpoch> epochAt(Offset offset) {
        for (var i = entries.size() - 1; i >= 0; i--) {
            if (!entries.get(i).start().isAfter(offset)) {
                return Optional.of(entries.get(i).epoch());
            }
        }
        return Optional.empty();
    }

    /// Checks a batch's leader epoch, which its CRC does not cover, against this history. Returns the mismatch, if any.
    Optional<String> problemOf(RecordBatch batch) {
        return epochOf(batch)
                .filter(known -> known.value() != batch.leaderEpoch())
                .map(known -> "a batch at offset " + batch.baseOffset() + " is of epoch " + batch.leaderEpoch()
                        + ", by the checkpoint it must be " + known);
    }

    /// Whether a batch lies wholly before the first known epoch, as deleted batches do.
    boolean beginsAfter(RecordBatch batch) {
        return !entries.isEmpty() && epochOf(batch).isEmpty();
    }

    /// Uses the last offset if the base offset precedes the history, because a log may start inside a batch.
    private Optional<LeaderEpoch> epochOf(RecordBatch batch) {
        var atBase = epochAt(new Offset(batch.baseOffset()));
        return atBase.isPresent() ? atBase : epochAt(new Offset(Math.max(batch.baseOffset(), batch.lastOffset())));
    }

    Optional<Offset> startOf(LeaderEpoch epoch) {
        return entries.stream()
                .filter(entry -> entry.epoch().equals(epoch))
                .findFirst()
                .map(Entry::start);
    }

    /// The history in which `epoch` begins at `start`, the log's end. Epochs that began there have no record and
    /// vanish.
    EpochHistory begin(LeaderEpoch epoch, Offset start) {
        latest().ifPresent(last -> Invariant.check(!last.isAfter(epoch), "R4: epoch %s after %s", epoch, last));
        if (latest().equals(Optional.of(epoch))) {
            return this;
        }
        var kept = new ArrayList<>(entriesBefore(start));
        kept.add(new Entry(epoch, start));
        return new EpochHistory(kept);
    }

    /// Returns the history without the epochs that start after `end`.
    EpochHistory cutTo(Offset end) {
        return new EpochHistory(entriesBefore(end.plus(1)));
    }

    /// The history without the epochs that begin at `end` or later.
    EpochHistory before(Offset end) {
        return new EpochHistory(entriesBefore(end));
    }

    /// Returns the history of a log that starts at `start`. Of the epochs that began earlier, only the last is kept.
    EpochHistory from(Offset start) {
        var kept = new ArrayList<>(
                entries.stream().filter(entry -> entry.start().isAfter(start)).toList());
        epochAt(start).ifPresent(epoch -> kept.addFirst(new Entry(epoch, start)));
        return new EpochHistory(kept);
    }

    private List<Entry> entriesBefore(Offset end) {
        return entries.stream().filter(entry -> entry.start().isBefore(end)).toList();
    }

    /// See [PartitionLog#endOffsetForEpoch].
    EpochEnd endOf(LeaderEpoch asked, Offset logEndOffset) {
        var end = logEndOffset;
        for (var i = entries.size() - 1; i >= 0; i--) {
            var entry = entries.get(i);
            if (!entry.epoch().isAfter(asked)) {
                return new EpochEnd(entry.epoch(), end);
            }
            end = entry.start();
        }
        return new EpochEnd(asked, end);
    }
}
