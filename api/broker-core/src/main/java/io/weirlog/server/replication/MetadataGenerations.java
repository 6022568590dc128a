package io.weirlog.server.replication;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.replication.directory.DirectoryGenerations;
import io.weirlog.server.Uuids;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Records the generations of a broker's data directories in the metadata.
///
/// @param epoch the epoch of the broker's registration
/// @param directoryIds the directory ids, keyed by the path that holds their partitions
/// @param image returns the newest metadata that this node has
public record MetadataGenerations(
        BrokerId self,
        BrokerEpoch epoch,
        Map<Path, UUID> directoryIds,
        MetadataClient metadata,
        Supplier<MetadataImage> image)
        implements DirectoryGenerations.Registry {
    /// The generations for a registration, by the ids of the directories.
    public static Map<UUID, Long> found(DirectoryGenerations generations, Map<Path, UUID> directoryIds) {
        return generations.found().entrySet().stream()
                .collect(Collectors.toMap(entry -> directoryIds.get(entry.getKey()), Map.Entry::getValue));
    }

    @Override
    public long recorded(Path directory) {
        return image.get().state().generations(self).getOrDefault(idOf(directory), 0L);
    }

    @Override
    public CompletableFuture<?> record(Path directory, long generation) {
        return metadata.propose(
                new MetadataCommand.RecordGeneration(Uuids.newRequestId(), self, epoch, idOf(directory), generation));
    }

    private UUID idOf(Path directory) {
        return Objects.requireNonNull(directoryIds.get(directory));
    }
}
