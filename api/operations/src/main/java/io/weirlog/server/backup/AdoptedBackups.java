package io.weirlog.server.backup;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.schema.SchemaCopies;
import io.weirlog.server.store.ClusterMarker;
import io.weirlog.server.store.OwnerNotes;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a sweep of the adopted backups. Their checkpoints are deleted once the adoption is `archive.keep.ms` old.
/// Their objects are deleted one sweep later, so that a restore from one of those checkpoints can finish.
public final class AdoptedBackups {
    private static final Logger LOG = LoggerFactory.getLogger(AdoptedBackups.class);

    private AdoptedBackups() {}

    /// Deletes the expired checkpoints, and returns the backups whose objects must stay.
    public static Set<String> expire(ObjectStore store, MetadataImage floor) throws IOException {
        var spared = new TreeSet<String>();
        for (var name : floor.state().archives().adopted()) {
            var keys = new BackupFolder(store, name).checkpoints();
            var notes = OwnerNotes.read(store, name);
            boolean hasMarker = ClusterMarker.exists(store, name);
            if (hasMarker && keys.isEmpty() && notes.successors().isEmpty()) {
                // An adoption by version 0.3.0 deleted the checkpoints, and left the marker.
                OwnerNotes.handOver(store, name, floor.archivePrefix().orElseThrow(), floor.index());
            } else if (hasMarker || notes.successors().isEmpty()) {
                LOG.warn(
                        "the cluster of the adopted backup {} may run, so its objects stay: adopt it again once it is gone",
                        name);
            } else if (isReleased(notes, floor)) {
                if (keys.isEmpty()) {
                    for (var key : new SchemaCopies(store, name).keys().reversed()) {
                        store.delete(key);
                    }
                    new DelayChunks(new BackupFolder(store, name)).deleteAll();
                    continue;
                }
                for (var key : keys) {
                    store.delete(key.text());
                }
            }
            spared.add(name);
        }
        return spared;
    }

    /// Returns false if another cluster has adopted the backup since, or this one has adopted it again after `floor`.
    private static boolean isReleased(OwnerNotes notes, MetadataImage floor) {
        var archives = floor.state().archives();
        return notes.successors().stream()
                .allMatch(note -> archives.adopted().contains(note.name())
                        || (note.name().equals(archives.prefix().orElseThrow()) && note.index() <= floor.index()));
    }
}
