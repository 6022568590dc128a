package io.weirlog.server.restore;

import io.grpc.Channel;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.config.ArchiveConfig;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.schema.SchemaArchiver;
import java.io.IOException;
import java.util.Optional;

/// The parts of a broker that checkpoints and restores use.
///
/// @param services a channel to this broker that bypasses authorization and quotas
public record BackupContext(
        ArchiveConfig config,
        ObjectStore store,
        FolderOwnership ownership,
        TopicLookup topics,
        MetadataClient metadata,
        TopicOpenings openings,
        Channel services,
        SchemaArchiver schemas) {
    MetadataImage image() {
        return topics.image();
    }

    /// Blocks until this broker has caught up with the controllers, if they answer.
    MetadataImage newestImage() {
        topics.newest().join();
        return image();
    }

    BackupFolder own() {
        return new BackupFolder(
                store,
                image().archivePrefix()
                        .orElseThrow(() -> RestoreProblems.refused(
                                "the cluster has no archive yet: it needs feature level 3 and a store that answers")));
    }

    BackupFolder find(String backup) throws IOException {
        return backup.isEmpty() ? own() : BackupFolder.find(store, backup, Optional.of(own().name()));
    }
}
