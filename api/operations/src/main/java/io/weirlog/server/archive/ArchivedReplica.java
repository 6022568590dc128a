package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.Provenance;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.partition.RestoredTopics;
import java.util.Optional;
import java.util.stream.Stream;

/// This broker's replica of a partition that has a head, as of one image of the metadata.
///
/// @param prefix the cluster's folder
record ArchivedReplica(
        BrokerId self, String prefix, TopicImage topic, PartitionImage partition, boolean compacted, boolean deferred) {
    /// The followers of a compacted topic are left out: they neither rely on its backup nor repair it.
    static Stream<ArchivedReplica> of(BrokerId self, String prefix, OwnTopics.Own own) {
        var topic = own.topic();
        if (topic.archive().heads().isEmpty()) {
            return Stream.empty();
        }
        var configs = TopicConfigs.effective(topic.configs());
        boolean compacted = configs.isCompacted();
        boolean deferred = RestoredTopics.defersUploads(topic);
        return own.hosted().stream()
                .filter(one -> topic.archiveHead(one.partition()).isPresent())
                .map(one -> new ArchivedReplica(self, prefix, topic, one, compacted, deferred))
                .filter(replica -> !compacted || replica.leads());
    }

    TopicPartition id() {
        return new TopicPartition(topic.id(), partition.partition());
    }

    ArchiveHead head() {
        return topic.archiveHead(partition.partition()).orElseThrow();
    }

    /// Returns false while the topic [defers its uploads][RestoredTopics#defersUploads].
    boolean leads() {
        return !deferred && partition.leader().equals(Optional.of(self));
    }

    String folder() {
        return ArchiveKey.partitionFolder(prefix, topic.archive().id(), partition.partition());
    }

    Provenance provenance(ArchiveUploader.Ports ports) {
        return Provenances.of(topic, partition.partition(), log(ports));
    }

    /// Returns the log if its records before the head's end are those of the archive (A5).
    Optional<PartitionLog> log(ArchiveUploader.Ports ports) {
        var epoch = partition.leaderEpoch();
        var log = ports.views().apply(id()).orElse(null) instanceof PartitionView.Following view
                        && view.epoch().equals(epoch)
                        && partition.inSyncReplicas().contains(self)
                        && !view.highWatermark().isBefore(head().end())
                ? Optional.of(view.log())
                : ports.leading(id(), epoch).map(PartitionView.Leading::log);
        return log.filter(open -> !deferred && LogFacts.continues(open, head()));
    }

    @Override
    public String toString() {
        return topic.name() + "-" + partition.partition();
    }
}
