package io.weirlog.mirror.core;

import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.v1.DeleteRecordsPartition;
import java.util.List;

/// A reading of the source that the copy has reached.
///
/// @param deletions move the copies' starts to those of the source
public record Checkpoint(
        MirrorCheckpoint summary,
        Positions positions,
        MirrorState sourceState,
        List<CopiedTopic> topics,
        List<DeleteRecordsPartition> deletions) {}
