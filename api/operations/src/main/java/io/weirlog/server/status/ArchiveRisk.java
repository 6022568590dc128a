package io.weirlog.server.status;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.archive.ArchiveHealth;
import io.weirlog.server.archive.ArchiveLag;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the records of a broker's leaders that a restore would lack. An uploaded record counts until a checkpoint
/// has its head, and again while its object is known to be lost. Thread-safe.
///
/// A checkpoint is too large for every broker to read. Its key has a metadata index, and the broker remembers the
/// recent metadata. If it does not remember that far back, all records of a changed partition count.
public final class ArchiveRisk {
    /// How often [#tick] runs in one checkpoint interval.
    public static final int TICKS_PER_CHECKPOINT = 8;

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveRisk.class);
    private static final int IMAGES_MAX = 4 * TICKS_PER_CHECKPOINT;

    private final Supplier<MetadataImage> images;
    private final Function<TopicPartition, Optional<PartitionView>> views;
    private final Checkpoints checkpoints;
    private final Supplier<List<ArchiveHealth>> health;
    private final NavigableMap<Long, MetadataImage> recent = new TreeMap<>();
    private Optional<String> folder = Optional.empty();
    private long checkpointIndex;
    private long ticks;
    private volatile Optional<DelayRisk> delays = Optional.empty();

    @FunctionalInterface
    public interface Checkpoints {
        /// Lists the metadata indexes of a folder's checkpoints.
        List<Long> indexes(String folder) throws IOException;
    }

    /// @param partitions the archived ones that this broker leads
    public record Count(int partitions, long records) {}

    public ArchiveRisk(
            Supplier<MetadataImage> images,
            Function<TopicPartition, Optional<PartitionView>> views,
            Checkpoints checkpoints,
            Supplier<List<ArchiveHealth>> health) {
        this.health = health;
        this.images = images;
        this.views = views;
        this.checkpoints = checkpoints;
    }

    /// Adds the delayed records. Their movers are wired after the archive.
    public void include(DelayRisk risk) {
        delays = Optional.of(risk);
    }

    /// Counts the delayed records at risk, which [#count] leaves out.
    public DelayRisk.Count delayed() {
        return delays.map(DelayRisk::count).orElse(DelayRisk.Count.NONE);
    }

    /// Records the current metadata and looks for new checkpoints. It may block on the store, which it queries only
    /// while records are at risk. Only one thread may call it.
    public void tick() {
        var image = remember();
        var prefix = image.archivePrefix();
        if (ticks++ % TICKS_PER_CHECKPOINT != 0 || prefix.isEmpty()) {
            return;
        }
        delays.ifPresent(risk -> risk.refresh(image.index()));
        if (count().records() == 0) {
            return;
        }
        try {
            // Ignore checkpoints beyond this broker's metadata index, because they may belong to another history.
            checkpoints.indexes(prefix.get()).stream()
                    .filter(index -> index <= image.index())
                    .max(Long::compare)
                    .ifPresent(index -> checkpointed(prefix, index));
        } catch (IOException e) {
            LOG.debug("the records stay at risk, because the checkpoints cannot be listed", e);
        }
    }

    private synchronized MetadataImage remember() {
        var image = images.get();
        if (!image.archivePrefix().equals(folder)) {
            folder = image.archivePrefix();
            checkpointIndex = 0;
        }
        if (recent.size() == IMAGES_MAX) {
            recent.pollLastEntry();
        }
        recent.put(image.index(), image);
        return image;
    }

    /// Notes that the cluster has written a checkpoint of this metadata index, unless that is 0. It may block.
    public void checkpointed(long index) {
        checkpointed(remember().archivePrefix(), index);
        delays.filter(_ -> index > 0).ifPresent(risk -> risk.refresh(index));
    }

    private synchronized void checkpointed(Optional<String> in, long index) {
        if (in.equals(folder) && index > checkpointIndex) {
            checkpointIndex = index;
            recent.headMap(Objects.requireNonNullElse(recent.floorKey(index), 0L))
                    .clear();
        }
    }

    public synchronized Count count() {
        int partitions = 0;
        long records =
                health.get().stream().mapToLong(ArchiveHealth::lostRecords).sum();
        for (var id : ArchiveReporter.partitionsOf(ArchiveReporter.archived(images.get()))) {
            if (views.apply(id).orElse(null) instanceof PartitionView.Leading view) {
                long safeEnd = Math.max(view.start().value(), checkpointedEnd(id, view.log()));
                partitions++;
                records += view.log()
                        .gaps()
                        .between(safeEnd, view.log().logEndOffset().value());
            }
        }
        return new Count(partitions, records);
    }

    private long checkpointedEnd(TopicPartition id, PartitionLog log) {
        return Stream.concat(Stream.of(images.get()), recent.sequencedValues().reversed().stream())
                .flatMap(image -> image.archiveHead(id).stream())
                .filter(head -> head.version() <= checkpointIndex)
                .mapToLong(head -> ArchiveLag.coveredEnd(log, head).value())
                .findFirst()
                .orElse(0);
    }
}
