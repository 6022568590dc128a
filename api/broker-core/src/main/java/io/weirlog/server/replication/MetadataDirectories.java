package io.weirlog.server.replication;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.replication.directory.DirectoryReports;
import io.weirlog.server.Uuids;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Records the data directories of a broker's replicas in the metadata.
///
/// @param epoch the epoch of the broker's registration
/// @param directoryIds the directory ids, keyed by the path that holds their partitions
/// @param image returns the newest metadata that this node has
public record MetadataDirectories(
        BrokerId self,
        BrokerEpoch epoch,
        Map<Path, UUID> directoryIds,
        MetadataClient metadata,
        Supplier<MetadataImage> image)
        implements DirectoryReports.Registry {
    /// A broker with one directory records nothing, because its registration says where all its replicas are.
    @Override
    public Optional<DirectoryReports.Recorded> recorded() {
        var state = image.get().state();
        if (directoryIds.size() == 1) {
            return Optional.empty();
        }
        var known = state.replicaDirectories(self);
        var paths = new HashMap<UUID, Path>();
        directoryIds.forEach((path, id) -> paths.put(id, path));
        return Optional.of(new DirectoryReports.Recorded(
                known.version(), id -> known.of(id).map(paths::get)));
    }

    @Override
    public CompletableFuture<?> record(long version, Map<TopicPartition, Optional<Path>> changes) {
        var directories = changes.entrySet().stream()
                .limit(MetadataLimits.DIRECTORY_CHANGES_PER_COMMAND_MAX)
                .collect(Collectors.toMap(
                        Map.Entry::getKey, change -> change.getValue().map(directoryIds::get)));
        return metadata.propose(
                new MetadataCommand.AssignDirectories(Uuids.newRequestId(), self, epoch, version, directories));
    }
}
