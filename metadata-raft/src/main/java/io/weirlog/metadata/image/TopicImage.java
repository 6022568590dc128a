package io.weirlog.metadata.image;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Invariant;
import io.weirlog.common.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// A topic with all its partitions.
///
/// @param partitions indexed by partition number
/// @param configs what was set explicitly, by key, in the order of the keys; also the values inherited from a node's
///     defaults. Read them with [io.weirlog.metadata.core.TopicConfigs#effective]
public record TopicImage(
        String name, TopicId id, List<PartitionImage> partitions, Map<String, String> configs, TopicArchive archive) {
    public TopicImage {
        // Persistent collections let one partition of ten thousand change without a copy of the whole list.
        partitions = partitions instanceof PVector<PartitionImage> ? partitions : TreePVector.from(partitions);
        configs = configs instanceof TreePMap<String, String> ? configs : TreePMap.from(configs);
        Invariant.check(!partitions.isEmpty(), "topic %s has no partitions", name);
    }

    /// A topic with nothing in the archive.
    public TopicImage(String name, TopicId id, List<PartitionImage> partitions, Map<String, String> configs) {
        this(name, id, partitions, configs, TopicArchive.empty(id));
    }

    public Optional<ArchiveHead> archiveHead(int partition) {
        return archive.heads().isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(archive.heads().get(partition));
    }

    public TopicImage withArchive(TopicArchive changed) {
        return new TopicImage(name, id, partitions, configs, changed);
    }

    public Optional<PartitionImage> partition(int partition) {
        return partition >= 0 && partition < partitions.size()
                ? Optional.of(partitions.get(partition))
                : Optional.empty();
    }

    /// Returns a copy in which `changed` replaces the existing partition with the same number.
    public TopicImage with(PartitionImage changed) {
        return new TopicImage(
                name, id, ((PVector<PartitionImage>) partitions).with(changed.partition(), changed), configs, archive);
    }

    /// Returns a copy with `added` appended. Their partition numbers must continue the existing ones.
    public TopicImage plus(List<PartitionImage> added) {
        return new TopicImage(name, id, ((PVector<PartitionImage>) partitions).plusAll(added), configs, archive);
    }

    /// This topic with other explicit configs.
    public TopicImage withConfigs(Map<String, String> changed) {
        return new TopicImage(name, id, partitions, changed, archive);
    }

    /// Returns the replica count of the first partition, without the replicas that a reassignment is still adding.
    public int replicationFactor() {
        return partitions.getFirst().settledReplicas().size();
    }
}
