package io.weirlog.metadata.core;

import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.image.ClusterRestore;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.MetadataSize;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.room.Evictions;
import io.weirlog.metadata.room.TableRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.TreePSet;

/// The state of the archive that belongs to no existing topic. Immutable.
///
/// @param prefix the cluster's folder in the store
/// @param adopted the folders of former clusters, whose unused objects this cluster deletes
/// @param deleted the deleted topics that can be restored, oldest first
/// @param deletedBytes the estimated heap of `deleted`
public record ArchiveTable(
        Optional<String> prefix,
        List<String> adopted,
        List<DeletedArchive> deleted,
        RestoreLog restores,
        long deletedBytes) {
    static final ArchiveTable EMPTY = new ArchiveTable(Optional.empty(), List.of(), List.of(), RestoreLog.EMPTY);

    public ArchiveTable {
        adopted = List.copyOf(adopted);
        deleted = List.copyOf(deleted);
    }

    public ArchiveTable(
            Optional<String> prefix, List<String> adopted, List<DeletedArchive> deleted, RestoreLog restores) {
        this(
                prefix,
                adopted,
                deleted,
                restores,
                deleted.stream().mapToLong(MetadataSize::of).sum());
    }

    /// Returns the folders in which this cluster deletes objects.
    public List<String> sweptPrefixes() {
        return Stream.concat(prefix.stream(), adopted.stream()).toList();
    }

    ArchiveTable afterDeletion(MetadataState state, DeletedArchive added) {
        var topic = added.topic();
        if (topic.archive().heads().isEmpty()) {
            return with(restores.afterDeletion(topic));
        }
        var kept = new ArrayList<>(deleted);
        kept.add(added);
        if (state.has(Feature.BOUNDED_METADATA)) {
            var evictions = new Evictions<DeletedArchive>(
                    DeletedArchive::user, one -> !one.topic().id().equals(topic.id()));
            long bytesMax = Math.max(deletedBytes, TableRoom.DELETED_ARCHIVES.bytesMax(state.rooms()));
            evictions.from(kept, MetadataSize::of, bytesMax).forEach(kept::remove);
            evictions
                    .from(kept, one -> one.topic().partitions().size(), MetadataLimits.DELETED_ARCHIVE_PARTITIONS_MAX)
                    .forEach(kept::remove);
            evictions.from(kept, _ -> 1, MetadataLimits.DELETED_TOPICS_MAX).forEach(kept::remove);
        }
        int partitions =
                kept.stream().mapToInt(one -> one.topic().partitions().size()).sum();
        while (partitions > MetadataLimits.DELETED_ARCHIVE_PARTITIONS_MAX
                || kept.size() > MetadataLimits.DELETED_TOPICS_MAX) {
            partitions -= kept.removeFirst().topic().partitions().size();
        }
        return new ArchiveTable(prefix, adopted, kept, restores.afterDeletion(topic));
    }

    /// Forgets a deleted topic if the newly restored `topic` has taken over its archive folder.
    ArchiveTable afterCreation(TopicImage topic) {
        var folder = topic.archive().id();
        return folder.equals(topic.id())
                ? this
                : without(one -> one.topic().archive().id().equals(folder));
    }

    ArchiveTable with(RestoreLog changed) {
        return new ArchiveTable(prefix, adopted, deleted, changed, deletedBytes);
    }

    ArchiveTable without(Predicate<DeletedArchive> gone) {
        return new ArchiveTable(
                prefix, adopted, deleted.stream().filter(gone.negate()).toList(), restores);
    }

    /// The restores of whole backups, oldest first. Immutable.
    public record RestoreLog(List<ClusterRestore> all) {
        static final RestoreLog EMPTY = new RestoreLog(List.of());

        public RestoreLog {
            all = List.copyOf(all);
        }

        public Optional<ClusterRestore> of(String backup) {
            return all.stream().filter(one -> one.backup().equals(backup)).findFirst();
        }

        RestoreLog after(RestoreStep.Begun step) {
            var begun = ClusterRestore.begun(step.backup(), step.checkpoint());
            if (of(step.backup()).isEmpty()) {
                return new RestoreLog(Stream.concat(all.stream(), Stream.of(begun))
                        .skip(all.size() < MetadataLimits.RESTORES_MAX ? 0 : 1)
                        .toList());
            }
            return changed(
                    step.backup(),
                    one -> one.checkpoint().equals(step.checkpoint())
                            ? one
                            : new ClusterRestore(
                                    one.backup(),
                                    step.checkpoint(),
                                    one.entries(),
                                    one.hasAllEntries(),
                                    TreePSet.empty()));
        }

        RestoreLog after(RestoreStep.Entries step) {
            return changed(
                    step.backup(),
                    one -> new ClusterRestore(
                            one.backup(),
                            one.checkpoint(),
                            step.last() ? TreePSet.<Long>empty() : one.entries().plusAll(step.fingerprints()),
                            step.last(),
                            one.deletedTopics()));
        }

        /// Records a restored topic's deletion. An unfinished topic is not recorded, so that it can be restored anew.
        RestoreLog afterDeletion(TopicImage topic) {
            return topic.archive()
                    .origin()
                    .filter(origin -> origin.finished() && origin.sourceName().equals(topic.name()))
                    .map(origin -> changed(
                            origin.backup(),
                            one -> one.deletedTopics().size() >= MetadataLimits.RESTORE_ITEMS_MAX
                                    ? one
                                    : new ClusterRestore(
                                            one.backup(),
                                            one.checkpoint(),
                                            one.entries(),
                                            one.hasAllEntries(),
                                            one.deletedTopics()
                                                    .plus(origin.source().value()))))
                    .orElse(this);
        }

        private RestoreLog changed(String backup, UnaryOperator<ClusterRestore> change) {
            return new RestoreLog(all.stream()
                    .map(one -> one.backup().equals(backup) ? change.apply(one) : one)
                    .toList());
        }
    }
}
