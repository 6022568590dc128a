package io.weirlog.mirror.role;

import io.weirlog.common.OffsetGaps;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.mirror.core.Forks;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorEnds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// How a topic of a former primary differs from the primary's. It makes no calls.
///
/// @param fork the offsets before which the primary has, or has had, the same records
/// @param successor the primary's topic that continues this one
record Tail(TopicView own, Extent extent, MirrorEnds fork, Optional<TopicView> successor) {
    static final String SAVED_PREFIX = "tail-";

    /// The offsets of a partition from `from` to before `end`.
    record Range(int partition, long from, long end) {
        @Override
        public String toString() {
            return "the offsets " + from + " to " + (end - 1) + " of partition " + partition;
        }
    }

    static Tail of(TopicView own, Extent extent, MirrorState state, Optional<TopicView> original, MirrorState primary) {
        var shared = original.flatMap(topic -> Forks.shared(primary, topic, state, own));
        // The primary may have deleted the topic since its promotion.
        var fork = shared.or(() -> primary.get(Kind.FORK, own.name())
                .filter(one -> one.getSourceTopicId().equals(own.id())));
        return new Tail(
                own, extent, fork.orElse(MirrorEnds.getDefaultInstance()), original.filter(_ -> shared.isPresent()));
    }

    /// Returns the offsets after the fork that may have records.
    List<Range> ranges() {
        return IntStream.range(0, own.partitions())
                .mapToObj(number -> new Range(
                        number,
                        Math.max(Forks.offset(fork, number), extent.starts().get(number)),
                        extent.ends().get(number)))
                .filter(range -> range.from() < range.end() && !isOnlyGap(range.partition(), range.end()))
                .toList();
    }

    /// A count from inside a gap is too low, so only whole gaps prove that no record follows the fork.
    private boolean isOnlyGap(int partition, long end) {
        long from = Forks.offset(fork, partition);
        return (end - from) % OffsetGaps.UNIT == 0 && own.gaps().of(partition).between(from, end) == 0;
    }

    /// Returns the ends that the partitions may keep.
    List<Long> keptEnds() {
        return IntStream.range(0, own.partitions())
                .mapToObj(number ->
                        Math.min(Forks.offset(fork, number), extent.ends().get(number)))
                .toList();
    }

    /// Returns why the records before the fork are no copy of the primary's, so that the topic must be copied again.
    ///
    /// @param theirs the successor's offsets
    Optional<String> obstacle(Optional<Extent> theirs) {
        if (successor.isEmpty()) {
            return Optional.of("the primary has no topic that continues it");
        }
        if (own.partitions() > successor.get().partitions()) {
            return Optional.of("it has more partitions than the primary's");
        }
        // A record of the tail may have replaced an earlier one with its key.
        if (own.wasCompacted() && !keptEnds().equals(extent.ends())) {
            return Optional.of("it is compacted");
        }
        var starts = theirs.orElseThrow().starts();
        return IntStream.range(0, own.partitions())
                        .anyMatch(number -> extent.starts().get(number) > starts.get(number))
                ? Optional.of("it has deleted records that the primary still has")
                : Optional.empty();
    }

    /// Returns a free name for the primary's topic with these records. It does not begin with the topic's own name, so
    /// that no subscription by pattern includes it by chance. One term can have several failbacks, because a
    /// failover that is called off leaves the primary's term as it is.
    String savedName(long term, Set<String> taken) {
        var name = savedName(Long.toString(term));
        for (int number = 2; taken.contains(name); number++) {
            name = savedName(term + "-" + number);
        }
        return name;
    }

    private String savedName(String failback) {
        var name = SAVED_PREFIX + failback + "." + own.name();
        var hash = "-" + Integer.toHexString(name.hashCode());
        int charsMax = MetadataLimits.TOPIC_NAME_CHARS_MAX;
        return name.length() <= charsMax ? name : name.substring(0, charsMax - hash.length()) + hash;
    }
}
