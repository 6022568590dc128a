package io.weirlog.coordinator.queue.message;

import io.weirlog.common.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The jobs of one partition that were deleted before a queue had finished them. A restore from the trash repeats them.
///
/// @param ranges ascending and apart. They may include finished jobs. The last one of a deleted topic has no end
/// @param began where the queue began in the partition
/// @param priority of the topic in the queue
/// @param progress tells the finished jobs in the last range of a deleted topic from the others
public record LostJobs(List<Range> ranges, long began, int priority, boolean ofDeadTopic, Optional<Progress> progress) {
    public static final int RANGES_MAX = 4;

    /// @param to one past the last offset
    public record Range(long from, long to) {
        public Range {
            Invariant.check(0 <= from && from < to, "Q10: lost jobs from %d to %d", from, to);
        }
    }

    public LostJobs {
        ranges = List.copyOf(ranges);
    }

    public LostJobs(List<Range> ranges, long began, int priority, boolean ofDeadTopic) {
        this(ranges, began, priority, ofDeadTopic, Optional.empty());
    }

    public LostJobs with(Progress known) {
        return new LostJobs(ranges, began, priority, ofDeadTopic, Optional.of(known));
    }

    /// Adds a range. Beyond the limit the lowest two become one, so a restore may repeat more jobs but skips none.
    public static List<Range> joined(List<Range> ranges, Range added) {
        var all = new ArrayList<>(ranges);
        all.add(added);
        all.sort(Comparator.comparingLong(Range::from));
        var apart = new ArrayList<Range>();
        for (var range : all) {
            if (apart.isEmpty() || apart.getLast().to() < range.from()) {
                apart.add(range);
            } else {
                var last = apart.removeLast();
                apart.add(new Range(last.from(), Math.max(last.to(), range.to())));
            }
        }
        if (apart.size() > RANGES_MAX) {
            var first = apart.removeFirst();
            apart.set(0, new Range(first.from(), apart.getFirst().to()));
        }
        return apart;
    }
}
