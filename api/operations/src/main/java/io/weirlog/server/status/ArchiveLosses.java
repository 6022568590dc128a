package io.weirlog.server.status;

import io.weirlog.server.archive.ArchiveHealth;
import io.weirlog.v1.ArchiveLoss;
import io.weirlog.v1.ArchiveRange;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Turns the losses that replicas have found into messages.
public final class ArchiveLosses {
    private ArchiveLosses() {}

    static Stream<ArchiveLoss> of(ArchiveHealth health) {
        return health.losses().stream()
                .map(loss -> ArchiveLoss.newBuilder()
                        .setPartition(health.partition().partition())
                        .setOffsets(ArchiveRange.newBuilder()
                                .setStartOffset(loss.offsets().from().value())
                                .setEndOffset(loss.offsets().to().value()))
                        .setProblem(loss.problem())
                        .setFromLeader(health.leads())
                        .build());
    }

    /// Returns the first losses of one topic. Where replicas report the same one, the leader's offsets count, because
    /// only the leader gives records up.
    public static List<ArchiveLoss> merge(Stream<ArchiveLoss> losses, int countMax) {
        var merged = new TreeSet<>(Comparator.comparingInt(ArchiveLoss::getPartition)
                .thenComparingLong(loss -> loss.getOffsets().getStartOffset()));
        losses.sorted(Comparator.comparing(loss -> !loss.getFromLeader())).forEachOrdered(merged::add);
        return merged.stream().limit(countMax).toList();
    }

    /// Returns the partition and the offsets, for people.
    public static String place(ArchiveLoss loss) {
        return "offsets " + loss.getOffsets().getStartOffset() + " to "
                + (loss.getOffsets().getEndOffset() - 1) + " of partition " + loss.getPartition();
    }
}
