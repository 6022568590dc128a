package io.weirlog.server.backup;

import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.store.OwnerNotes;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares metadata with the history that a folder's notes and checkpoints show.
final class StoredHistory {
    private static final Logger LOG = LoggerFactory.getLogger(StoredHistory.class);

    private StoredHistory() {}

    /// Reads the newest of these checkpoints, and returns a test for metadata that contain it and all the notes.
    static Predicate<MetadataImage> containment(BackupFolder folder, List<CheckpointKey> keys, OwnerNotes found)
            throws IOException {
        var newest = folder.newest(keys, LOG::warn);
        Predicate<MetadataImage> containsLast =
                keys.isEmpty() || newest.map(Checkpoint::key).equals(Optional.of(keys.getLast()))
                        ? _ -> true
                        : containsUnread(folder, keys.getLast());
        var stored = newest.isPresent() ? newest.get().image() : MetadataImage.EMPTY;
        return image -> continues(image, stored)
                && containsLast.test(image)
                && found.writers().stream()
                        .flatMap(note -> note.position().stream())
                        .allMatch(position -> found.isPast(position, image));
    }

    /// Judges a damaged checkpoint by the index in its key. Its writer had left a note of its era before.
    private static Predicate<MetadataImage> containsUnread(BackupFolder folder, CheckpointKey key) throws IOException {
        var position = OwnerNotes.read(folder.store(), folder.name()).writers().stream()
                .flatMap(note -> note.position().stream())
                .max(Comparator.comparingLong(HistoryPosition::index))
                .map(last -> new HistoryPosition(last.origin(), last.era(), Math.max(last.index(), key.index())));
        return image -> key.index() <= image.index()
                && position.map(at -> image.relationTo(at).isPast()).orElse(true);
    }

    /// Returns whether `image` continues `stored`. A checkpoint below level 4 has no history position, so heads are
    /// compared. They reveal another history even after the index has caught up, as no upload commits meanwhile.
    private static boolean continues(MetadataImage image, MetadataImage stored) {
        return stored.position()
                .map(position -> image.relationTo(position).isPast())
                .orElseGet(() -> stored.index() <= image.index()
                        && stored.topics().stream().allMatch(topic -> knowsHeads(image, topic)));
    }

    private static boolean knowsHeads(MetadataImage image, TopicImage stored) {
        var heads = stored.archive().heads();
        return image.topic(stored.id())
                .map(topic -> heads.entrySet().stream()
                        .allMatch(head -> topic.archiveHead(head.getKey())
                                .map(own -> follows(own, head.getValue()))
                                .orElse(true)))
                .orElseGet(() -> heads.isEmpty() || image.deletedTopics().contains(stored.id()));
    }

    private static boolean follows(ArchiveHead own, ArchiveHead stored) {
        return own.version() > stored.version() || own.manifestKey().equals(stored.manifestKey());
    }
}
