package io.weirlog.server.backup;

import io.grpc.Channel;
import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.memory.WorkMemory;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.config.ArchiveConfig;
import io.weirlog.server.delay.DelayedCensus;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.schema.SchemaArchiver;
import io.weirlog.v1.WriteResponse;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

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
        SchemaArchiver schemas,
        Delays delays,
        WorkMemory work) {
    /// @param put delays parcels in one transaction, once for each request id
    /// @param census counts the cluster's delayed records, and blocks
    public record Delays(
            BiFunction<UUID, List<DelayedBatch>, CompletableFuture<WriteResponse>> put,
            Function<MetadataImage, Optional<DelayedCensus>> census) {}

    public InstantSource clock() {
        return ownership.clock();
    }

    public MetadataImage image() {
        return topics.image();
    }

    /// Blocks until this broker has caught up with the controllers, if they answer.
    public MetadataImage newestImage() {
        topics.newest().join();
        return image();
    }

    public BackupFolder own() {
        return new BackupFolder(
                store,
                image().archivePrefix()
                        .orElseThrow(() -> RestoreProblems.refused(
                                "the cluster has no archive yet: it needs a store that answers")));
    }

    public BackupFolder find(String backup) throws IOException {
        return backup.isEmpty() ? own() : BackupFolder.find(store, backup, Optional.of(own().name()));
    }
}
