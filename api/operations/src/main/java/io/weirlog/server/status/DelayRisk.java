package io.weirlog.server.status;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.Tally;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.delay.DelayedCounts;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.storage.v1.CheckpointStep;
import io.weirlog.storage.v1.CheckpointStepTopic;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the delayed records of archived topics that wait in a broker's steps, and that no checkpoint has.
/// Thread-safe.
public final class DelayRisk {
    private static final Logger LOG = LoggerFactory.getLogger(DelayRisk.class);

    private final Supplier<MetadataImage> images;
    private final Supplier<List<DelayedCounts.Backlog>> backlogs;
    private final Copies copies;
    private volatile Known known = new Known("", CheckpointDelays.getDefaultInstance());

    @FunctionalInterface
    public interface Copies {
        /// Reads the delayed records of a folder's newest checkpoint up to a metadata index.
        CheckpointDelays newest(String folder, long indexMax) throws IOException;
    }

    /// @param steps the partitions of `__delayed` that this broker leads and has counted
    public record Count(int steps, long records) {
        static final Count NONE = new Count(0, 0);
    }

    private record Known(String folder, CheckpointDelays copy) {}

    public DelayRisk(Supplier<MetadataImage> images, Supplier<List<DelayedCounts.Backlog>> backlogs, Copies copies) {
        this.images = images;
        this.backlogs = backlogs;
        this.copies = copies;
    }

    /// Learns how far a checkpoint has copied the steps. It blocks on the store, but only while records are at risk.
    void refresh(long indexMax) {
        var image = images.get();
        var folder = image.archivePrefix();
        if (folder.isEmpty() || count().records() == 0) {
            return;
        }
        try {
            var copy = copies.newest(folder.get(), indexMax).toBuilder().clearDepartures();
            copy.getStepsBuilderList().forEach(step -> step.clearChunks().clearTail());
            known = new Known(folder.get(), copy.build());
        } catch (IOException e) {
            LOG.debug("the delayed records stay at risk, because no checkpoint can be read", e);
        }
    }

    public Count count() {
        var image = images.get();
        if (image.archivePrefix().isEmpty()) {
            return Count.NONE;
        }
        int steps = 0;
        long records = 0;
        for (var backlog : backlogs.get()) {
            var copied = copied(image, backlog.step());
            var skipped = copied.getTopicsList().stream()
                    .filter(CheckpointStepTopic::getSkipped)
                    .map(CheckpointStepTopic::getTopicId)
                    .collect(Collectors.toSet());
            long others = 0;
            for (var count : backlog.counts()) {
                if (!isArchived(image, count)) {
                    continue;
                }
                if (skipped.contains(Uuids.bytes(count.topicId()))) {
                    records += count.records();
                } else {
                    others += count.records();
                }
            }
            records += Math.min(others, backlog.arrivals().recordsFrom(copied.getEnd()));
            steps += backlog.isCounted() ? 1 : 0;
        }
        return new Count(steps, records);
    }

    private CheckpointStep copied(MetadataImage image, TopicPartition step) {
        var now = known;
        return image.archivePrefix().equals(Optional.of(now.folder()))
                        && now.copy().getTopicId().equals(Uuids.bytes(step.topicId()))
                        && step.partition() < now.copy().getStepsCount()
                ? now.copy().getSteps(step.partition())
                : CheckpointStep.getDefaultInstance();
    }

    private static boolean isArchived(MetadataImage image, Tally.Count count) {
        return image.topic(count.topicId())
                .or(() -> RestoredTopics.successor(image, count.topicId(), count.topic()))
                .filter(ArchiveReporter::isArchived)
                .isPresent();
    }
}
