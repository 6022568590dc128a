package io.weirlog.mirror.core;

import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorEnds;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds where a former primary's topic and the present primary's part.
public final class Forks {
    private Forks() {}

    /// Returns the offsets before which both topics are equal; empty if neither was the other's copy.
    public static Optional<MirrorEnds> shared(
            MirrorState primary, TopicView original, MirrorState former, TopicView own) {
        // The former primary has the later fork if the other site has undone a demotion since. Its copy may have lagged
        // before that fork, for any time.
        return Stream.concat(
                        of(primary, original, own).stream(),
                        of(former, own, original).stream()
                                .map(fork -> fork.toBuilder().clearMillis().build()))
                .max(Comparator.comparingLong(fork -> fork.getOffsetsList().stream()
                        .mapToLong(Long::longValue)
                        .sum()));
    }

    private static Optional<MirrorEnds> of(MirrorState promoted, TopicView copy, TopicView original) {
        return promoted.get(Kind.FORK, copy.name())
                .filter(fork -> fork.getTopicId().equals(copy.id())
                        && fork.getSourceTopicId().equals(original.id()));
    }

    /// A partition that was added after the fork shares nothing.
    public static long offset(MirrorEnds fork, int partition) {
        return partition < fork.getOffsetsCount() ? fork.getOffsets(partition) : 0;
    }
}
