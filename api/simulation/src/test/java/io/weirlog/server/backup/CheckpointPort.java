package io.weirlog.server.backup;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.CheckpointId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the checkpoints of a backup for the simulator's oracles.
public record CheckpointPort(ObjectStore store, String backup) {
    public Optional<Instant> newestTime() {
        return keys().stream().map(CheckpointKey::time).reduce((_, later) -> later);
    }

    public Stream<MetadataImage> images() {
        return keys().stream().map(key -> at(key.time()));
    }

    public MetadataImage at(Instant time) {
        return newest(keys().stream().filter(key -> key.time().equals(time)).toList());
    }

    public MetadataImage of(CheckpointId id) {
        return newest(keys().stream().filter(key -> key.id().equals(id)).toList());
    }

    /// Returns the metadata index of each checkpoint with a complete scan of the delayed records (A10), by its key.
    public Map<String, Long> completeScans() {
        return keys().stream()
                .filter(key -> isComplete(read(List.of(key))))
                .collect(Collectors.toMap(CheckpointKey::text, key -> key.id().metadataIndex()));
    }

    public boolean hasAllDelays(CheckpointId id) {
        return isComplete(
                read(keys().stream().filter(key -> key.id().equals(id)).toList()));
    }

    private static boolean isComplete(Checkpoint checkpoint) {
        var delays = checkpoint.body().getDelays();
        return delays.getStepsCount() > 0 && delays.getProblem().isEmpty();
    }

    private MetadataImage newest(List<CheckpointKey> matching) {
        try {
            return read(matching).image();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Checkpoint read(List<CheckpointKey> matching) {
        try {
            return new BackupFolder(store, backup).newest(matching, _ -> {}).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<CheckpointKey> keys() {
        try {
            return new BackupFolder(store, backup).checkpoints();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
