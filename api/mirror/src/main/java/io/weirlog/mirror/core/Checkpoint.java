package io.weirlog.mirror.core;

import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.v1.DeleteRecordsPartition;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// A reading of the source that the copy has reached.
///
/// @param deletions move the copies' starts to those of the source
/// @param isWhole false if the copy of one of the source's topics is stopped. That topic may lack the results of any
///     reader, so only the removals follow then, and no position, start or recovery point (Y3)
public record Checkpoint(
        MirrorCheckpoint summary,
        Positions positions,
        MirrorState sourceState,
        List<CopiedTopic> topics,
        List<DeleteRecordsPartition> deletions,
        Removals removals,
        boolean isWhole) {

    /// Returns the checkpoint's topics that have stopped, or got a new copy, between two states of the target.
    ///
    /// Storing a checkpoint may wait long for the source. A person may delete a stopped copy meanwhile, so the
    /// checkpoint must not vouch for it (Y2).
    public SortedSet<String> stoppedBetween(MirrorState before, MirrorState after) {
        var stopped = new TreeSet<String>();
        for (var topic : topics) {
            var name = topic.copy().name();
            var then = before.get(Kind.TOPIC, name).orElse(MirroredTopic.getDefaultInstance());
            var now = after.get(Kind.TOPIC, name).orElse(MirroredTopic.getDefaultInstance());
            // Entries follow the machine late, so an unchanged reason may be one that has ended.
            boolean hasNewReason =
                    !now.getReason().isEmpty() && !now.getReason().equals(then.getReason());
            if (hasNewReason || now.getSinceMillis() != then.getSinceMillis()) {
                stopped.add(name);
            }
        }
        return stopped;
    }
}
