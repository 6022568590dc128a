package io.weirlog.cli.migrate;

import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.kafka.migrate.SourceTopic;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// The state of a topic in Kafka and in Weirlog.
///
/// @param ranges each partition's offset range in Kafka
public record TopicPlan(SourceTopic topic, SortedMap<Integer, SourceRange> ranges, Copy copy) {
    /// The topic's state in Weirlog.
    public sealed interface Copy {
        /// There is no topic of that name.
        record Missing() implements Copy {}

        /// A copy that is not finished.
        ///
        /// @param extents by partition
        /// @param compacted whether an earlier run found the original compacted
        record Begun(List<Extent> extents, boolean compacted) implements Copy {
            public Begun {
                extents = List.copyOf(extents);
            }
        }

        /// The topic is open to writers.
        ///
        /// @param moved whether the topic was migrated from Kafka
        record Open(boolean moved) implements Copy {}

        /// One of the clusters could not report the topic's state.
        record Unknown(String why) implements Copy {}
    }

    /// The start and end offsets of a partition's copy, and the offset up to which it was compared.
    ///
    /// @param proved the offset before which the copy lacks no deletion of a key
    public record Extent(long start, long end, long compared, long proved) {
        /// The number of offsets that are compared again. After an unclean election, Kafka may have truncated its log
        /// and written different records at offsets that were already copied.
        private static final long COMPARED_AGAIN = 10_000;

        /// Returns the offset at which the next comparison begins.
        long compareFrom() {
            return Math.max(start, compared - COMPARED_AGAIN);
        }

        Extent beginningAt(long newStart) {
            return new Extent(Math.max(start, newStart), Math.max(end, newStart), compared, proved);
        }

        Extent endingAt(long newEnd) {
            return new Extent(start, newEnd, compared, proved);
        }
    }

    public TopicPlan {
        ranges = new TreeMap<>(ranges);
    }

    public String name() {
        return topic.name();
    }

    boolean wasCompacted() {
        return topic.isCompacted() || (copy instanceof Copy.Begun begun && begun.compacted());
    }

    Extent extent(int partition) {
        return copy instanceof Copy.Begun(var extents, var _) && partition < extents.size()
                ? extents.get(partition)
                : new Extent(0, 0, 0, 0);
    }

    /// Returns the number of offsets left to copy.
    public long toCopy() {
        return offsetsFrom(partition -> extent(partition).end());
    }

    /// Returns the number of offsets left to compare.
    long toCompare() {
        return offsetsFrom(partition -> extent(partition).compareFrom());
    }

    private long offsetsFrom(ToLongFunction<Integer> next) {
        if (copy instanceof Copy.Open) {
            return 0;
        }
        return ranges.entrySet().stream()
                .mapToLong(entry -> Math.max(
                        0,
                        entry.getValue().stableEnd()
                                - Math.max(entry.getValue().start(), next.applyAsLong(entry.getKey()))))
                .sum();
    }
}
