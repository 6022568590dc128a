package io.weirlog.replication.directory;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;

/// What a data directory tells the next start about itself, for the simulator.
public record StoredDirectory(Storage disk, Path path) {
    public Optional<Offset> savedWatermark(TopicPartition id) throws IOException {
        return Optional.ofNullable(HighWatermarkCheckpoint.read(disk, path).get(id));
    }

    /// Returns 0 if it has none.
    public long generation() throws IOException {
        return disk.list(path).stream()
                .map(DirectoryListing.GENERATION::matcher)
                .filter(Matcher::matches)
                .mapToLong(name -> Long.parseLong(name.group(1)))
                .min()
                .orElse(0);
    }
}
