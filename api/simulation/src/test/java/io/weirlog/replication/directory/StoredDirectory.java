package io.weirlog.replication.directory;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/// What a data directory tells the next start about itself, for the simulator.
public record StoredDirectory(Storage disk, Path path) {
    public Optional<Offset> savedWatermark(TopicPartition id) throws IOException {
        return Optional.ofNullable(HighWatermarkCheckpoint.read(disk, path).get(id));
    }

    public Stream<String> historyMarks() {
        return KeptTails.names(disk, path).stream()
                .map(DirectoryListing.HISTORY::matcher)
                .filter(Matcher::matches)
                .map(name -> name.group(1));
    }

    /// The strays and kept tails that the broker reports.
    public Stream<Path> keptAside() {
        return Stream.concat(
                StrayDirectories.in(disk, path),
                KeptTails.in(disk, path).stream().map(KeptTails.Tail::directory));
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
