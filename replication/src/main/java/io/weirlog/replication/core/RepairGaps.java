package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.EmptyBatch;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Compares the answers of several replicas to one request of a repair (L3).
///
/// A replica that has skipped lost offsets answers with a gap, or with an [EmptyBatch] in its place. Another replica
/// may still have those records, so a repair takes a gap only where no other answer can fill it.
public final class RepairGaps {
    private RepairGaps() {}

    public record Choice(BrokerId source, RepairAnswer.Batches batches) {}

    /// @param from the first offset of the request
    public static boolean hasGaps(Offset from, RepairAnswer.Batches answer) {
        return !gaps(from, answer).isEmpty();
    }

    public static boolean hasTransactions(Offset from, RepairAnswer.Batches answer) {
        return batches(from, answer).stream().anyMatch(RecordBatch::isTransactional);
    }

    /// Returns the batches to take instead of the first answer; empty if no other replica can add to it. They end where
    /// another replica may have more, and the next request continues there.
    public static Optional<Choice> better(Offset from, Choice first, SequencedMap<BrokerId, RepairAnswer> others) {
        var gaps = gaps(from, first.batches());
        var end = first.batches().next();
        for (var other : others.entrySet()) {
            var lacking = lacking(from, first.batches(), other.getValue());
            var filled = firstOutside(gaps, lacking).orElse(end);
            if (filled.equals(from) && other.getValue() instanceof RepairAnswer.Batches batches) {
                var front =
                        lacking.isEmpty() ? batches : before(lacking.getFirst().from(), from, batches);
                return Optional.of(new Choice(other.getKey(), front));
            }
            end = filled.isBefore(end) ? filled : end;
        }
        return end.equals(first.batches().next())
                ? Optional.empty()
                : Optional.of(new Choice(first.source(), before(end, from, first.batches())));
    }

    /// Returns the offsets that a replica is known not to supply. A log that has dropped other deletes supplies none,
    /// because its batches cannot be joined with those of the first answer.
    private static List<OffsetRange> lacking(Offset from, RepairAnswer.Batches first, RepairAnswer other) {
        if (other instanceof RepairAnswer.Batches batches
                && batches.droppedDeletesEnd().equals(first.droppedDeletesEnd())) {
            return gaps(from, batches);
        }
        var to = other instanceof RepairAnswer.Damaged(var end) && end.isAfter(from) ? end : first.next();
        return List.of(new OffsetRange(from, to));
    }

    /// Returns the first offset of `ranges` that is not excluded. Both lists are ascending.
    private static Optional<Offset> firstOutside(List<OffsetRange> ranges, List<OffsetRange> excluded) {
        var index = 0;
        for (var range : ranges) {
            while (index < excluded.size() && !excluded.get(index).to().isAfter(range.from())) {
                index++;
            }
            var isExcluded = index < excluded.size() && excluded.get(index).contains(range.from());
            var offset = isExcluded ? excluded.get(index).to() : range.from();
            if (range.contains(offset)) {
                return Optional.of(offset);
            }
        }
        return Optional.empty();
    }

    private static List<OffsetRange> gaps(Offset from, RepairAnswer.Batches answer) {
        var gaps = new ArrayList<OffsetRange>();
        var reached = from.value();
        for (var batch : batches(from, answer)) {
            if (!EmptyBatch.matches(batch) && batch.baseOffset() < answer.next().value()) {
                if (batch.baseOffset() > reached) {
                    gaps.add(OffsetRange.of(reached, batch.baseOffset()));
                }
                reached = Math.max(reached, batch.nextOffset());
            }
        }
        if (reached < answer.next().value()) {
            gaps.add(OffsetRange.of(reached, answer.next().value()));
        }
        return gaps;
    }

    /// Drops the batches from `end` on. A malformed answer keeps its bytes, so that the repair rejects it.
    private static RepairAnswer.Batches before(Offset end, Offset from, RepairAnswer.Batches answer) {
        var droppedBytes = batches(from, answer).stream()
                .filter(batch -> batch.baseOffset() >= end.value())
                .mapToInt(RecordBatch::sizeBytes)
                .sum();
        var bytes = answer.bytes().duplicate();
        return new RepairAnswer.Batches(bytes.limit(bytes.limit() - droppedBytes), end, answer.droppedDeletesEnd());
    }

    /// Returns no batches for a malformed answer.
    private static List<RecordBatch> batches(Offset from, RepairAnswer.Batches answer) {
        var batches = new ArrayList<RecordBatch>();
        try {
            for (var checked = new CheckedBatches(answer.bytes(), from.value(), Long.MAX_VALUE); checked.hasNext(); ) {
                batches.add(checked.next());
            }
            return batches;
        } catch (MalformedBatchException e) {
            return List.of();
        }
    }
}
