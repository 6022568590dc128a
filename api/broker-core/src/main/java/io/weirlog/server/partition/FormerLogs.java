package io.weirlog.server.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.directory.StoredLogs;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Decides whether a log that this broker no longer hosts is deleted or kept aside. A log is deleted only if the
/// metadata record its end (M3), and never during a recovery (M6).
record FormerLogs(BrokerId self, ReplicaManager partitions, TopicSettings settings) {

    /// Clears the disks of a starting broker, before any log is opened.
    void atStart(MetadataImage image) {
        var hosted = new HashSet<>(image.partitions(partition -> partition.isHostedBy(self)));
        var expected = hosted.stream()
                .map(id -> image.topic(id.topicId()).orElseThrow().name() + "-" + id.partition())
                .collect(Collectors.toSet());
        if (!image.isRecovering()) {
            partitions.assignments().deleteLeftOver(deletedTopics(image));
            partitions.assignments().deleteRemoved(expected, log -> hasFollowed(image, log) && isRemoved(image, log));
        }
        partitions.assignments().quarantineUnexpected(expected);
        partitions.disks().keepWatermarksOf(hosted);
    }

    /// The trash may remember a topic for longer than the bounded list of deletions does.
    private static Set<TopicId> deletedTopics(MetadataImage image) {
        var deleted = new HashSet<>(image.deletedTopics());
        deleted.addAll(image.trash().deleted().keySet());
        return deleted;
    }

    /// Returns whether the log has followed the current metadata history since the last recovery. A recovery raises all
    /// leader epochs, so epochs prove nothing about a log that has missed it.
    private boolean hasFollowed(MetadataImage image, StoredLogs.Log log) {
        var marks = partitions.disks().marksOf(log);
        return !marks.isEmpty()
                && marks.stream()
                        .allMatch(mark -> HistoryPosition.parse(mark)
                                .filter(position ->
                                        position.index() >= image.history().skipped())
                                .map(image::relationTo)
                                .equals(Optional.of(MetadataLineage.Relation.CONTAINED)));
    }

    /// Returns whether a reassignment has safely removed this replica. A removal raises the leader epoch. If all
    /// elections since the log's last epoch were clean, the leader has every acknowledged record of the log.
    private boolean isRemoved(MetadataImage image, StoredLogs.Log log) {
        var last = log.lastEpoch().orElse(new LeaderEpoch(0));
        return image.partition(log.id())
                .filter(partition -> !partition.replicas().contains(self)
                        && partition.leader().isPresent()
                        && !isUnderReview(partition)
                        && partition.leaderEpoch().isAfter(last))
                .flatMap(PartitionImage::cleanSince)
                .filter(since -> !since.isAfter(last))
                .isPresent();
    }

    /// Removes the replicas that the snapshot no longer assigns to this broker. No events will announce their removal.
    void afterSnapshot(MetadataImage image) {
        var hosted = partitions.hosted().ids();
        var deleted = deletedTopics(image);
        hosted.stream()
                .map(TopicPartition::topicId)
                .distinct()
                .filter(topic -> image.topic(topic).isEmpty())
                .forEach(topic -> release(topic, deleted.contains(topic) && !image.isRecovering()));
        hosted.forEach(id -> image.partition(id)
                .filter(partition -> !partition.isHostedBy(self))
                .ifPresent(partition -> removed(image, id, partition)));
        deleteStrays(image, deleted);
        // A replica that was removed and added again meanwhile keeps its log, but has lost the record of its directory.
        partitions.disks().reports().recheck();
    }

    void deleted(MetadataImage image, TopicId topic) {
        release(topic, !image.isRecovering());
        deleteStrays(image, Set.of(topic));
    }

    void removed(MetadataImage image, TopicPartition id, PartitionImage partition) {
        if (image.isRecovering() || isUnderReview(partition)) {
            partitions.assignments().keepAside(id);
        } else {
            partitions.assignments().delete(id, partition.cleanSince());
        }
    }

    private boolean isUnderReview(PartitionImage partition) {
        return partition.review().isPending() || partition.review().discarded().contains(self);
    }

    private void release(TopicId topic, boolean deletes) {
        settings.forget(topic);
        if (deletes) {
            partitions.assignments().deleteTopic(topic);
        } else {
            partitions.assignments().setAside(topic);
        }
    }

    private void deleteStrays(MetadataImage image, Set<TopicId> deleted) {
        if (!image.isRecovering()) {
            partitions.assignments().deleteStrays(deleted);
        }
    }
}
