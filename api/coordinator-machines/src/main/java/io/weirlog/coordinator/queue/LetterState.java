package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.coordinator.queue.message.Start;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The stored facts about a queue's dead letters that belong to no cursor.
///
/// @param counted whether [QueueMeta#letters] is known to agree with the dead topic's log
/// @param former the first unfinished offsets in partitions of former dead topics, the oldest first
/// @param owed applies while [QueueMeta#kicks] is positive
/// @param redriver the caller of the latest redrive, whose present rights the movers use
/// @param deleted how many letters were deleted from the dead topic before a kick
/// @param trimmed whether the dead topic's start has passed the cursor since the letters were last counted
public record LetterState(
        boolean counted, List<Place> former, Owed owed, Optional<Configurer> redriver, long deleted, boolean trimmed) {
    public static final LetterState NONE = new LetterState(false, List.of(), Owed.ANYWHERE, Optional.empty(), 0, false);

    private static final int PLACES_MAX = 1024;

    public record Place(TopicPartition partition, long offset) {}

    /// Describes the letters that a kick has promised and no scan has located yet.
    ///
    /// @param ends the letters lie before these offsets; empty if they may lie anywhere
    public record Owed(boolean redrives, List<Place> ends) {
        static final Owed ANYWHERE = new Owed(false, List.of());

        public Owed {
            ends = ends.size() > PLACES_MAX ? List.of() : List.copyOf(ends);
        }
    }

    public LetterState {
        former = List.copyOf(former);
    }

    LetterState withCounted(boolean isCounted) {
        return new LetterState(isCounted, former, owed, redriver, deleted, trimmed);
    }

    LetterState withDeleted(long count, boolean isTrimmed) {
        return new LetterState(counted, former, owed, redriver, count, isTrimmed);
    }

    LetterState afterKick(Owed rest, Optional<Configurer> caller) {
        return new LetterState(counted, former, rest, caller.or(() -> redriver), deleted, trimmed);
    }

    LetterState remembering(TopicPartition partition, long offset) {
        var latest = new ArrayList<>(former);
        latest.removeIf(each -> each.partition().equals(partition));
        latest.add(new Place(partition, offset));
        return new LetterState(
                counted,
                latest.subList(Math.max(0, latest.size() - PLACES_MAX), latest.size()),
                owed,
                redriver,
                deleted,
                trimmed);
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
