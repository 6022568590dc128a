package io.weirlog.simulation;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.directory.StoredLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Checks that a starting broker deletes the logs of replicas that were removed in its absence (M3). A broker rightly
/// keeps such a log after disk faults, a rollback or an unclean election, while the partition has no leader, and if
/// it crashed before it had saved a mark and a watermark for the log.
final class RemovedLogs {
    private static final Set<Ingredient> DOUBTS = Set.of(
            Fault.FAILING_DISK,
            Fault.FULL_DISK,
            Fault.READ_ERRORS,
            Fault.OTHER_BITS,
            Fault.DIRECTORY_LEFT_OUT,
            Fault.FORCE_SINGLE,
            Fault.OLDER_NODES);

    private final SimLife life;
    private final int position;
    private final List<StoredLogs.Log> logs;

    /// Lists the logs of a broker that has registered, and has not acted on the metadata yet.
    RemovedLogs(SimLife life) {
        this.life = life;
        this.position = life.feed().position();
        var disks = life.partitions().disks();
        try {
            this.logs = DOUBTS.stream().anyMatch(life.cluster.plan::has)
                    ? List.of()
                    : disks.stored().all().stream()
                            .filter(log -> log.id().topicId().equals(ClusterSim.TOPIC) && !hasStray(log))
                            .filter(log -> !disks.marksOf(log).isEmpty())
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean hasStray(StoredLogs.Log log) {
        return life.disk().exists(Path.of(log.directory() + ".stray"));
    }

    void checkDeleted() {
        for (var log : logs) {
            if (IntStream.rangeClosed(position, life.feed().position()).allMatch(at -> isRemoved(log, at))) {
                life.world().count("replica removed in its broker's absence");
                ClusterOracle.check(!hasStray(log), "M3: %s keeps the removed %s as a stray", life, log.directory());
            }
        }
    }

    private boolean isRemoved(StoredLogs.Log log, int at) {
        return MetadataImage.of(life.cluster.metadata.at(at))
                .partition(log.id())
                .filter(image -> image.leader().isPresent() && !image.replicas().contains(life.id()))
                .flatMap(PartitionImage::cleanSince)
                .filter(since -> since.value() == 0)
                .isPresent();
    }
}
