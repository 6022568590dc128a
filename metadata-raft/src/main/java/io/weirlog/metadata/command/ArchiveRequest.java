package io.weirlog.metadata.command;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.TopicOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pcollections.TreePMap;

/// A change of the archive's metadata.
public sealed interface ArchiveRequest {
    /// Names the cluster's folder in the store. The first claim wins, and later ones change nothing.
    record Claim(String prefix) implements ArchiveRequest {}

    /// Lets this cluster delete the objects in a former cluster's folder that its own archive does not refer to.
    record Adopt(String prefix) implements ArchiveRequest {}

    /// Switches the archive's folder if it is still `from`. Existing objects stay there, and remain in use.
    record Move(String from, String to) implements ArchiveRequest {}

    /// Atomically replaces partitions' archive heads with those that a diverged metadata history has written.
    ///
    /// @param changes the new heads, each with the last leader epoch of its archived records
    record TakeHeads(List<HeadChange> changes) implements ArchiveRequest {
        public TakeHeads {
            changes = List.copyOf(changes);
        }
    }

    /// Replaces partitions' archive heads, each with a separate compare-and-set.
    ///
    /// @param changes at most `MetadataLimits.HEADS_PER_COMMAND_MAX`
    record Commit(List<HeadChange> changes) implements ArchiveRequest {
        public Commit {
            changes = List.copyOf(changes);
        }
    }

    /// @param head the new head, with the version of the head that it replaces
    record HeadChange(TopicPartition partition, LeaderEpoch leaderEpoch, ArchiveHead head) {}

    /// Deletes the records before `start`, in the metadata only. A start beyond the archive's end also moves it.
    ///
    /// @param start not after the high watermark
    /// @param epochBefore the leader epoch of the offset before `start`, if the leader's log has it
    record AdvanceStart(
            TopicPartition partition, LeaderEpoch leaderEpoch, Offset start, Optional<LeaderEpoch> epochBefore)
            implements ArchiveRequest {}

    /// Creates a topic that continues the archive of a topic in a checkpoint.
    ///
    /// @param topic the topic, with a new id
    /// @param archiveId the archive id of the source; ignored without heads
    /// @param firstEpoch the first leader epoch of all partitions, after the epochs of all archived records
    /// @param nextProducerIdMin keeps new producers from getting the ids in archived batches
    /// @param origin the source checkpoint; absent below feature level 4. It needs heads only if `heads` is empty
    record RestoreTopic(
            NewTopic topic,
            TopicId archiveId,
            Map<Integer, ArchiveHead> heads,
            LeaderEpoch firstEpoch,
            long nextProducerIdMin,
            Optional<TopicOrigin> origin)
            implements ArchiveRequest {
        public RestoreTopic {
            heads = TreePMap.from(heads);
        }
    }

    /// Records a step of a restore.
    ///
    /// @param change adds the step's entries in the same command, unless they were restored before
    record RecordRestore(RestoreStep step, Optional<AccessRequest> change) implements ArchiveRequest {}

    /// Creates a topic that continues the archive of a deleted topic of this cluster.
    ///
    /// @param topic the topic, with a new id
    record UndeleteTopic(NewTopic topic, TopicId deleted) implements ArchiveRequest {}

    /// Forgets the heads of the topics that were deleted at this metadata index or before.
    record Forget(long deletedUpToIndex) implements ArchiveRequest {}
}
