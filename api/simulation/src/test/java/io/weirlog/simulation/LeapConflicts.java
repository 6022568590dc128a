package io.weirlog.simulation;

import io.weirlog.common.SkippedEpochs;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.Recovery;
import io.weirlog.record.RecordBatch;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Recognises the only conflict that one history may cause. A recovery cannot tell a leap of leader epochs from an
/// earlier recovery (ADR 66), so it asks an operator about records that the leader after a leap has overruled.
final class LeapConflicts {
    /// The leaps of both the lost and the current metadata.
    private final Map<TopicPartition, Set<SkippedEpochs>> leaps = new HashMap<>();

    private final Set<TopicPartition> explained = new HashSet<>();

    void committed(MetadataState state) {
        for (var topic : state.topics().byNames()) {
            for (var partition : topic.partitions()) {
                leaps.computeIfAbsent(new TopicPartition(topic.id(), partition.partition()), _ -> new HashSet<>())
                        .add(partition.lineage().skipped());
            }
        }
    }

    /// Remembers its answer, because a late report may show a conflict whose logs are already set aside.
    boolean explains(TopicPartition id, List<List<RecordBatch>> logs) {
        var known = leaps.getOrDefault(id, Set.of());
        if (logs.stream().anyMatch(log -> logs.stream().anyMatch(other -> isOverruledAfterLeap(log, other, known)))) {
            explained.add(id);
        }
        return explained.contains(id);
    }

    /// Whether `other` has a later epoch at the last offsets of `log`, which only leaps make look like a recovery's.
    static boolean isOverruledAfterLeap(
            List<RecordBatch> log, List<RecordBatch> other, Collection<SkippedEpochs> leaps) {
        if (log.isEmpty()) {
            return false;
        }
        var last = log.getLast();
        return other.stream()
                .filter(batch -> batch.leaderEpoch() > last.leaderEpoch())
                .findFirst()
                .filter(later -> later.baseOffset() < last.nextOffset())
                .filter(later -> isJumpOfLeaps(last.leaderEpoch(), later.leaderEpoch(), leaps))
                .isPresent();
    }

    private static boolean isJumpOfLeaps(int from, int to, Collection<SkippedEpochs> leaps) {
        int skipped = leaps.stream()
                .filter(leap -> from <= leap.after() && leap.after() + leap.count() < to)
                .mapToInt(SkippedEpochs::count)
                .sum();
        return skipped > 0 && to - from - skipped < Recovery.EPOCH_MARGIN / 2;
    }
}
