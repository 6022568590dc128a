package io.weirlog.server.backup;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.storage.v1.CheckpointEnd;
import io.weirlog.storage.v1.CheckpointEnds;
import io.weirlog.storage.v1.CheckpointPosition;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/// Tracks, across checkpoints, the reader positions whose output is archived, however far uploads lag.
///
/// A reader writes its output before it commits, so that output lies before the partitions' ends at any later moment.
/// The positions of one moment are *pending* until the archive has reached these ends. Then they are *settled*, and the
/// current ones become pending.
public record SettledPositions(CheckpointEnds ends, List<PackedReader> readers) {
    /// @param lagging the partitions' end offsets, which must be collected after `readers`
    public static SettledPositions next(
            Optional<Checkpoint> previous,
            List<PackedReader> readers,
            List<CheckpointEnd> lagging,
            MetadataImage image,
            long nowMillis) {
        var ends = CheckpointEnds.newBuilder().addAllLagging(lagging).setPendingMillis(nowMillis);
        if (lagging.isEmpty()) {
            return new SettledPositions(
                    ends.setSettledMillis(nowMillis).build(),
                    carried(List.of(), readers, (now, _) -> with(now, now, now)));
        }
        var before = previous.map(one -> one.body().getEnds()).orElse(CheckpointEnds.getDefaultInstance());
        var earlier = previous.map(Checkpoint::readers).orElse(List.of());
        var current = PartitionEnds.byPartition(lagging);
        // The current end offset replaces a pending one that was unknown, or that an unclean election has truncated.
        var awaited = before.getPendingList().stream()
                .map(end -> end.toBuilder()
                        .setOffset(Math.min(end.getOffset(), current.getOrDefault(PartitionEnds.partition(end), 0L)))
                        .build())
                .filter(end -> !isArchived(end, image))
                .toList();
        if (awaited.isEmpty()) {
            ends.addAllPending(lagging).setSettledMillis(before.getPendingMillis());
            return new SettledPositions(
                    ends.build(), carried(earlier, readers, (now, then) -> with(now, pending(then), now)));
        }
        ends.addAllPending(awaited)
                .setPendingMillis(before.getPendingMillis())
                .setSettledMillis(before.getSettledMillis());
        return new SettledPositions(
                ends.build(), carried(earlier, readers, (now, then) -> with(now, settled(then), pending(then))));
    }

    public static boolean isArchived(CheckpointEnd end, MetadataImage image) {
        return end.getOffset() <= PartitionEnds.archived(image, PartitionEnds.partition(end));
    }

    public static CheckpointPosition settled(CheckpointPosition position) {
        return position.hasSettled() ? position.getSettled() : position;
    }

    private static CheckpointPosition pending(CheckpointPosition position) {
        return position.hasPending() ? position.getPending() : position;
    }

    /// Combines each position with the earlier one. A reader that had none may have begun anywhere, so it counts as 0.
    private static List<PackedReader> carried(
            List<PackedReader> earlier, List<PackedReader> readers, BinaryOperator<CheckpointPosition> combine) {
        var byTitle = PackedReader.byTitle(earlier);
        return readers.stream()
                .map(packed -> packed.combinedWith(
                        byTitle,
                        (now, then) -> combine.apply(now, then.orElse(CheckpointPosition.getDefaultInstance()))))
                .toList();
    }

    /// Caps the settled and pending positions at `now`, because a rewound reader repeats its work from there.
    private static CheckpointPosition with(
            CheckpointPosition now, CheckpointPosition settled, CheckpointPosition pending) {
        var next = now.toBuilder().clearSettled().clearPending();
        earlier(now, settled).ifPresent(next::setSettled);
        earlier(now, pending).ifPresent(next::setPending);
        return next.build();
    }

    /// Returns the fields that an earlier position stores, unless they equal the current ones.
    private static Optional<CheckpointPosition> earlier(CheckpointPosition now, CheckpointPosition then) {
        return Optional.of(PackedReader.lowered(now, then))
                .filter(lowered -> !lowered.equals(now))
                .map(lowered -> lowered.toBuilder()
                        .clearTopicId()
                        .clearPartition()
                        .clearFirstOffset()
                        .clearSettled()
                        .clearPending()
                        .build());
    }
}
