package io.weirlog.server.coordinator;

import io.weirlog.common.Fork;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.TrashedTopics;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.partition.RestoredTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;

/// The cluster's topics in the form that machines take, built once for all machines of a kind. One thread updates them;
/// any thread reads.
///
/// The first reader after a change builds them. That visits all topics, which must not delay the metadata feed.
public final class FollowedTopics {
    private final CoordinatorTopic own;
    private volatile Newest newest = new Newest(MetadataImage.EMPTY, 0);
    private Topics topics = Topics.NONE;
    private long builtChanges;
    /// While topics change quickly, each machine holds another view. These maps let the views share their entries.
    private TreePMap<String, Topics.Topic> byName = TreePMap.empty();

    private HashPMap<TopicId, String> names = HashTreePMap.empty();

    /// @param changes how often the topics have changed
    private record Newest(MetadataImage image, long changes) {}

    /// @param own the kind's topic: until it exists there is no machine, so nothing is built
    public FollowedTopics(CoordinatorTopic own) {
        this.own = own;
    }

    public synchronized Topics get() {
        var followed = newest;
        if (followed.changes() != builtChanges) {
            topics = own.in(followed.image()).isEmpty() ? Topics.NONE : all(followed.image());
            builtChanges = followed.changes();
        } else if (topics != Topics.NONE
                && topics.metadataIndex() != followed.image().index()) {
            topics = topics.at(followed.image().index());
        }
        return topics;
    }

    public MetadataImage image() {
        return newest.image();
    }

    public SiteView site() {
        var image = image();
        return switch (image.site().role()) {
            case PRIMARY, REHEARSING -> SiteView.PRIMARY;
            case PROMOTING -> site(SiteView.Role.PROMOTING, image);
            case DEMOTING -> site(SiteView.Role.DEMOTING, image);
            case DEMOTED -> site(SiteView.Role.DEMOTED, image);
            case STANDBY -> site(SiteView.Role.STANDBY, image);
        };
    }

    private static SiteView site(SiteView.Role role, MetadataImage image) {
        return new SiteView(
                role,
                id -> image.topic(id).flatMap(RestoredTopics::closedByMirror).isPresent());
    }

    /// See [CoordinatorKind#follow].
    public void follow(MetadataImage image, boolean topicsChanged) {
        newest = new Newest(image, newest.changes() + (topicsChanged ? 1 : 0));
    }

    /// Returns whether the image has a partition of which a machine has yet to be told.
    public static boolean misses(Topics told, MetadataImage image, TopicPartition partition) {
        return image.partition(partition).isPresent()
                && partition.partition()
                        >= told.topic(partition.topicId())
                                .map(Topics.Topic::partitions)
                                .orElse(0);
    }

    private static Map<Integer, List<Fork>> forks(TopicImage topic) {
        return topic.partitions().stream()
                .filter(partition -> !partition.lineage().forks().isEmpty())
                .collect(Collectors.toMap(
                        PartitionImage::partition,
                        partition -> partition.lineage().forks()));
    }

    private static Map<Long, Integer> creations(TopicImage topic) {
        return topic.partitions().stream()
                .filter(partition -> partition.creationIndex() > 0)
                .collect(Collectors.toMap(PartitionImage::creationIndex, PartitionImage::partition, Math::min));
    }

    private Topics all(MetadataImage image) {
        for (var former : byName.entrySet()) {
            var id = former.getValue().id();
            if (image.topic(former.getKey())
                    .filter(topic -> topic.id().equals(id))
                    .isEmpty()) {
                byName = byName.minus(former.getKey());
                names = names.minus(id);
            }
        }
        image.topics().forEach(topic -> {
            var now = new Topics.Topic(
                    topic.id(),
                    topic.partitions().size(),
                    InternalTopics.isReadOnly(topic.name()),
                    SafeDefaults.growths(topic),
                    forks(topic),
                    RestoredTopics.isImporting(topic),
                    creations(topic));
            if (!now.equals(byName.get(topic.name()))) {
                byName = byName.plus(topic.name(), now);
                names = names.plus(topic.id(), topic.name());
            }
        });
        return new Topics(image.index(), byName, names, image.isRecovering()).withTrash(trash(image));
    }

    private static TrashedTopics trash(MetadataImage image) {
        var deleted = new HashMap<TopicId, TrashedTopics.Deleted>();
        image.trash()
                .deleted()
                .forEach((id, entry) -> entry.deletion()
                        .ifPresent(deletion -> deleted.put(
                                id,
                                new TrashedTopics.Deleted(
                                        deletion.topic().name(),
                                        deletion.stamp().index()))));
        var restoring = Set.copyOf(image.trash().sources().keySet());
        return new TrashedTopics(deleted, restoring);
    }
}
