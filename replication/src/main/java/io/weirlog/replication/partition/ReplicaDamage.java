package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.log.OffsetRange;
import java.util.List;

/// The known damage of one replica (L3).
///
/// @param offsets the offsets that it does not serve, ascending
/// @param lost offsets that no replica supplied in the last attempt, ascending
/// @param unanswered the replicas that could not be asked in that attempt, and may still have them
public record ReplicaDamage(List<OffsetRange> offsets, List<OffsetRange> lost, List<BrokerId> unanswered) {
    public static final ReplicaDamage NONE = new ReplicaDamage(List.of(), List.of(), List.of());

    public ReplicaDamage {
        offsets = List.copyOf(offsets);
        lost = List.copyOf(lost);
        unanswered = List.copyOf(unanswered);
    }

    public boolean isEmpty() {
        return offsets.isEmpty();
    }
}
