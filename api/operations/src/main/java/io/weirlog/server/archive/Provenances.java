package io.weirlog.server.archive;

import io.weirlog.log.PartitionLog;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.Provenance;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import java.util.Optional;
import java.util.stream.Stream;

/// Derives the [Provenance] of a partition from the metadata.
public final class Provenances {
    private Provenances() {}

    /// @param log a replica's log whose records match the archive
    public static Provenance of(TopicImage topic, int partition, Optional<PartitionLog> log) {
        var origin = topic.archive().origin().filter(known -> !known.folders().isEmpty());
        var archiveIds = Stream.concat(
                        Stream.of(topic.archive().id()), origin.stream().flatMap(known -> known.folders().stream()))
                .toList();
        // A compacted topic is restored by copying, so ignore its source's folder, which may hold several backups.
        var restore = origin.filter(
                        _ -> !TopicConfigs.effective(topic.configs()).isCompacted())
                .map(known -> new Provenance.Restore(
                        ArchiveKey.partitionFolder(
                                known.backup(), known.folders().getFirst(), partition),
                        known.end(partition)));
        // Compacted logs supply no epochs: a replica that copied across a gap lacks the leader epochs within it.
        return new Provenance(
                archiveIds,
                restore,
                offset -> log.filter(open -> !open.config().wasCompacted() && !offset.isBefore(open.logStartOffset()))
                        .flatMap(open -> open.epochAt(offset)));
    }
}
