package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.List;

/// The stored facts about a queue's dead letters that belong to no cursor.
///
/// @param counted whether [QueueMeta#letters] is known to agree with the dead topic's log
/// @param former the first unfinished offsets in partitions of former dead topics, the oldest first
public record LetterState(boolean counted, List<Former> former) {
    public static final LetterState NONE = new LetterState(false, List.of());

    private static final int FORMER_MAX = 1024;

    public record Former(TopicPartition partition, long offset) {}

    public LetterState {
        former = List.copyOf(former);
    }

    LetterState withCounted(boolean isCounted) {
        return new LetterState(isCounted, former);
    }

    LetterState remembering(TopicPartition partition, long offset) {
        var latest = new ArrayList<>(former);
        latest.removeIf(each -> each.partition().equals(partition));
        latest.add(new Former(partition, offset));
        return new LetterState(counted, latest.subList(Math.max(0, latest.size() - FORMER_MAX), latest.size()));
    }

    /// Returns where the queue begins in a dead topic that is set. Unless the queue has had that topic before, the
    /// records there are not its letters.
    Start startIn(TopicPartition partition) {
        return former.stream()
                .filter(each -> each.partition().equals(partition))
                .<Start>map(each -> new Start.At(new Offset(each.offset())))
                .findFirst()
                .orElse(Start.LATEST);
    }
}
