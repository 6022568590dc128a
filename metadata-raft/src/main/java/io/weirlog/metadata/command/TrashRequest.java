package io.weirlog.metadata.command;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.image.TrashedMarkers;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/// A change of the trash table. Deletions of topics and changes of configs or settings need none of these.
public sealed interface TrashRequest {
    /// Gives the entries without a time that of the active controller, and drops those that have expired.
    record Sweep(long nowMillis, long expiredUpToIndex) implements TrashRequest {}

    /// Erases records.
    ///
    /// @param upToIndex these topics also lose their deletion and former configs, if those happened up to this
    ///     index. A later deletion is one that the proposer has not seen
    /// @param makesRoom whether a broker only clears a crowded table, so that the topics do not count as erased
    record Erase(List<Erasure> erasures, long upToIndex, boolean makesRoom) implements TrashRequest {
        public Erase {
            erasures = List.copyOf(erasures);
        }

        public Erase(List<Erasure> erasures, long upToIndex) {
            this(erasures, upToIndex, false);
        }
    }

    /// Creates the topic that a restore fills, unless the source's unfinished restore already has it.
    ///
    /// @param lacksRecords whether this attempt accepts a loss
    record BeginRestore(TopicId source, NewTopic topic, boolean lacksRecords) implements TrashRequest {}

    /// Opens a restored topic. Unless it lacks records, the source is erased as by [Erase].
    record FinishRestore(Erasure source, TopicId target, long upToIndex) implements TrashRequest {}

    /// Keeps transaction markers in a deleted topic's entry. It does nothing if the entry is gone or records none.
    record KeepMarkers(TopicId topic, List<TrashedMarkers.Marker> markers) implements TrashRequest {
        public KeepMarkers {
            markers = List.copyOf(markers);
        }
    }

    /// @param before by partition, an offset that is at most the start of its log
    record Erasure(TopicId topic, Map<Integer, Long> before) {
        public Erasure {
            before = TreePMap.from(before);
        }
    }
}
