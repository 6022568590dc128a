package io.weirlog.server.explain;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.status.ArchiveReporter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Says what a raise of the feature level changes in one cluster, and which risks it leaves.
public final class UpgradeNotes {
    private final MetadataImage image;
    private final Predicate<String> seesTopic;
    private final List<String> notes = new ArrayList<>();

    private UpgradeNotes(MetadataImage image, Predicate<String> seesTopic) {
        this.image = image;
        this.seesTopic = seesTopic;
    }

    /// @param seesTopic whether the caller may see a topic and its configs
    public static List<String> of(MetadataImage image, int level, Predicate<String> seesTopic) {
        var described = new UpgradeNotes(image, seesTopic);
        if (Feature.ONE_SET_OF_DEFAULTS.isIn(level) && !image.state().has(Feature.ONE_SET_OF_DEFAULTS)) {
            var raised = MetadataImage.of(image.state().evolve(new MetadataEvent.FeatureLevelFinalized(level)));
            described.addTopics(raised);
            described.addTrash(raised.trash().keepMillis());
        }
        return List.copyOf(described.notes);
    }

    private void addTopics(MetadataImage raised) {
        add(
                "min.insync.replicas rises to 2 for these topics: ",
                topic -> minInSync(raised, topic) > minInSync(image, topic),
                "");
        add(
                "these topics keep min.insync.replicas=1, which was set for them: ",
                topic -> topic.replicationFactor() >= 3 && minInSync(raised, topic) == 1,
                ". Run `weirlog topic alter NAME -c min.insync.replicas=2`");
        add("these topics still have one copy: ", topic -> topic.replicationFactor() == 1, LayoutNotices.MORE_COPIES);
        add(
                "these topics still have no backup: ",
                ArchiveReporter::lacksBackup,
                image.archivePrefix().isPresent()
                        ? ". Run `weirlog topic alter NAME -c remote.storage.enable=true`"
                        : ". The cluster has no archive: see docs/guides/backups.md");
    }

    private static int minInSync(MetadataImage image, TopicImage topic) {
        return image.minInSync(topic, topic.partitions().getFirst());
    }

    private void addTrash(long keepMillis) {
        var time = FindingTexts.time(Duration.ofMillis(keepMillis));
        if (keepMillis == 0) {
            notes.add("the trash stays off, because trash.keep.ms is 0");
        } else if (image.trash().isOn()) {
            notes.add("the trash still keeps deleted topics and records for " + time);
        } else {
            notes.add("the trash begins to keep deleted topics and records for " + time + ": see trash.keep.ms");
        }
    }

    private void add(String start, Predicate<TopicImage> condition, String end) {
        var names = image.topics().stream()
                .filter(topic -> !InternalTopics.isInternal(topic.name()) && condition.test(topic))
                .map(TopicImage::name)
                .filter(seesTopic)
                .toList();
        if (!names.isEmpty()) {
            notes.add(start + FindingTexts.names(names) + end);
        }
    }
}
