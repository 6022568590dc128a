package io.weirlog.server.restore;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.LostManifest;
import io.weirlog.log.archive.ManifestDraft;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.store.ClusterMarker;
import io.weirlog.server.store.OwnerNotes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The folder to which a [Resumption] moves the cluster. Every method blocks.
record NextFolder(BackupFolder old, MetadataImage image, String name) {
    private static final Logger LOG = LoggerFactory.getLogger(NextFolder.class);

    /// The name is derived from an era, so a repeated run finds the folder of an interrupted run. The marks of an
    /// abandoned folder would keep objects for ever.
    static NextFolder of(BackupFolder old, MetadataImage image) throws IOException {
        var users = old.users();
        var eras = image.history().eras();
        for (var era : eras) {
            var seed = (old.name() + " " + era.id()).getBytes(StandardCharsets.UTF_8);
            var name = ClusterMarker.folderName(old.clusterId(), UUID.nameUUIDFromBytes(seed));
            if ((users.contains(name) || era.equals(eras.getLast())) && isUnused(new BackupFolder(old.store(), name))) {
                return new NextFolder(old, image, name);
            }
        }
        return new NextFolder(old, image, ClusterMarker.folderName(old.clusterId(), UUID.randomUUID()));
    }

    /// Returns false if the folder is in use, as when another history with the same era has moved there.
    private static boolean isUnused(BackupFolder folder) throws IOException {
        var notes = OwnerNotes.read(folder.store(), folder.name());
        return notes.successors().isEmpty()
                && notes.writers().stream().allMatch(note -> note.position().isEmpty())
                && folder.checkpoints().isEmpty();
    }

    /// Writes the new folder's marker, and protects all objects that this cluster reads elsewhere.
    void prepare(long versionsEnd) throws IOException {
        var store = old.store();
        var notes = OwnerNotes.read(store, old.name());
        if (notes.successors().isEmpty() && !ClusterMarker.exists(store, old.name())) {
            throw RestoreProblems.refused(
                    "the store lacks the marker of " + old.name() + ": check archive.url and the mount");
        }
        ClusterMarker.put(store, name, old.clusterId());
        old.marks().put(name, versionsEnd);
        for (var backup : BackupFolder.all(store)) {
            if (backup.marks().has(old.name())
                    || image.state().archives().adopted().contains(backup.name())) {
                backup.markUsedBy(name);
            }
        }
        for (var note : notes.writers()) {
            // Copy the notes, because the `archive.keep.ms` of a stopped broker still counts.
            OwnerNotes.Writer.of(name, note.broker(), note.keepMillis(), Optional.empty())
                    .put(store);
        }
    }

    /// Writes a manifest into this folder for each partition whose newest one is lost, and prefers those heads.
    List<NewerHeads.Found> withRebuilt(NewerHeads search, List<NewerHeads.Found> found) {
        var heads = new LinkedHashMap<TopicPartition, NewerHeads.Found>();
        found.forEach(head -> heads.put(head.id(), head));
        var ids = image.topics().stream()
                .filter(NewerHeads::isSearched)
                .flatMap(topic ->
                        topic.partitions().stream().map(one -> new TopicPartition(topic.id(), one.partition())))
                .toList();
        var calls = search.calls();
        if (ClusterCalls.concurrently(
                        ids, id -> calls.retry(() -> rebuild(id, Optional.ofNullable(heads.get(id)), search)))
                .contains(true)) {
            var rebuilt = new NewerHeads(
                    new BackupFolder(old.store(), name), calls, image, search.other(), search.nowMillis());
            rebuilt.continuingLogs(rebuilt.find(Long.MAX_VALUE)).forEach(head -> heads.put(head.id(), head));
        }
        return List.copyOf(heads.values());
    }

    private boolean rebuild(TopicPartition id, Optional<NewerHeads.Found> found, NewerHeads search) throws IOException {
        var topic = image.topic(id.topicId()).orElseThrow();
        var known = found.map(NewerHeads.Found::head).or(() -> image.archiveHead(id));
        var start = Stream.concat(known.stream(), search.other().archiveHead(id).stream())
                .map(ArchiveHead::start)
                .max(Offset::compareTo)
                .orElse(Offset.ZERO);
        var end = known.map(ArchiveHead::end).filter(start::isBefore).orElse(start);
        var lost = LostManifest.find(
                old.store(),
                ArchiveKey.partitionFolder(old.name(), topic.archive().id(), id.partition()),
                start,
                end);
        if (lost.isEmpty()) {
            return false;
        }
        var draft = ManifestDraft.open(old.store(), lost.get(), false, search.nowMillis());
        if (!draft.holes().isEmpty()) {
            LOG.warn(
                    "{}-{}: the other history's records up to offset {} stay in {}, because their manifest and the offsets {} are lost",
                    topic.name(),
                    id.partition(),
                    lost.get().end(),
                    old.name(),
                    draft.holes().getFirst().offsets());
            return false;
        }
        var path = ArchiveKey.partitionFolder(name, topic.archive().id(), id.partition());
        draft.write(kind ->
                new ArchiveKey(lost.get().version(), ThreadLocalRandom.current().nextLong(), kind).in(path));
        return true;
    }
}
