package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.ProducerTable.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Computes the producer state for a replica that starts after an untiered log's deleted records. Owner thread only.
///
/// Forgotten producers stay forgotten. Open transactions are left out: their earlier records are gone, and compaction
/// may have dropped the markers that would end them.
public final class StartingProducers {
    private StartingProducers() {}

    /// @param start where a batch begins, or the log's end
    public static List<Entry> of(PartitionLog log, Offset start) throws IOException {
        var current = log.producers();
        if (current.isEmpty() || isCostlyToReplay(log.state().view(), start.value())) {
            return current.stream()
                    .flatMap(producer -> before(producer, start.value()).stream())
                    .toList();
        }
        var live = current.stream().map(Entry::producerId).collect(Collectors.toSet());
        return log.producersAt(start).stream()
                .filter(producer -> live.contains(producer.producerId()))
                .map(Entry::withoutTransaction)
                .toList();
    }

    /// A replay reads the headers from the segment's beginning on, and other partitions wait meanwhile.
    private static boolean isCostlyToReplay(LogView view, long start) {
        return start < view.logEndOffset()
                && start - view.segment(view.segmentIndexOf(start)).baseOffset() > SequenceSearch.HEADERS_MAX;
    }

    /// Returns the producer's state before `start`. The replica fetches the later batches itself. The coordinator epoch
    /// is left out, because its marker may lie after `start`.
    static Optional<Entry> before(Entry producer, long start) {
        var batches = Stream.concat(producer.earlier().stream(), producer.last().stream())
                .filter(batch -> batch.lastOffset() < start)
                .toList();
        if (batches.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Entry(
                producer.producerId(),
                producer.epoch(),
                Optional.of(batches.getLast()),
                batches.getLast().timestampMillis(),
                OptionalInt.empty(),
                OptionalLong.empty(),
                batches.subList(0, batches.size() - 1)));
    }
}
