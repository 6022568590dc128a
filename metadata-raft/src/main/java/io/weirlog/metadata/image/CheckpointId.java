package io.weirlog.metadata.image;

import java.util.Comparator;

/// The three parts of a checkpoint's name. The time alone is no identity, because a clock can be set back.
public record CheckpointId(long metadataIndex, long millis, int random) {
    /// A deleted topic of a cluster without checkpoints has this origin.
    public static final CheckpointId NONE = new CheckpointId(0, 0, 0);

    private static final Comparator<CheckpointId> BY_NAME = Comparator.comparingLong(CheckpointId::metadataIndex)
            .thenComparingLong(CheckpointId::millis)
            .thenComparing(CheckpointId::random, Integer::compareUnsigned);

    public boolean isAfter(CheckpointId other) {
        return BY_NAME.compare(this, other) > 0;
    }
}
