package io.weirlog.mirror.readers;

import com.google.protobuf.ByteString;
import io.weirlog.common.ShellCommand;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.Positions;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Gives one queue of a promoted cluster its stored settings and progress, and leaves it paused. It blocks, and may be
/// repeated after a kill at any call.
///
/// A missing queue is first created without topics. So it takes the same steps as the old queue of a former primary.
final class QueueSetup {
    private final Site site;
    private final CheckpointReader stored;
    private final String name;
    private final Map<ByteString, ReadTopic> topics;
    private final boolean isFirst;
    private final Set<String> later;
    private final List<String> notes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /// @param topics the topics in which the queue gets its positions, by their ids
    /// @param isFirst false if the promotion may have opened other topics, in which the queue must stay as it is
    /// @param later the topics that the promotion will add
    QueueSetup(
            Site site, CheckpointReader stored, Map<ByteString, ReadTopic> topics, boolean isFirst, Set<String> later) {
        this.isFirst = isFirst;
        this.site = site;
        this.stored = stored;
        this.name = stored.getName();
        this.topics = topics;
        this.later = later;
    }

    /// Returns the names of the topics of the jobs, and that of the dead topic.
    static Stream<String> allTopics(CheckpointReader queue) {
        return Stream.concat(
                queue.getQueueTopicsList().stream().map(QueueTopic::getTopic),
                Stream.of(queue.getQueueSettings().getDeadTopic()).filter(dead -> !dead.isEmpty()));
    }

    /// @param failure why the queue is incomplete, so that its workers could lose jobs
    record Outcome(String queue, Optional<String> failure, List<String> notes, List<String> warnings) {}

    Outcome run() {
        return new Outcome(name, ReadTopic.refusal(this::setUp), notes, warnings);
    }

    /// Leaves the queue alone if an operator has started it by hand, because its workers have gone on.
    Outcome runAgain() {
        var wanted = topics.values().stream()
                .map(ReadTopic::name)
                .filter(topic -> stored.getQueueTopicsList().stream()
                        .anyMatch(one -> one.getTopic().equals(topic)))
                .toList();
        boolean isRunning = describe()
                .filter(queue -> !queue.getSettings().getPaused())
                .map(queue -> queue.getSummary().getTopicsList().stream()
                        .map(QueueTopic::getTopic)
                        .toList())
                .filter(read -> !read.isEmpty() && read.containsAll(wanted))
                .isPresent();
        return isRunning ? new Outcome(name, Optional.empty(), List.of(), List.of()) : run();
    }

    private void setUp() {
        var before = describe().orElseGet(this::create);
        site.call(QueueServiceGrpc.getAlterQueueMethod(), change(before).build());
        var positions = stored.toBuilder().clearPositions().addAllPositions(positions(before));
        var wanted = stored.getQueueSettings();
        if (wanted.getOrderByKey() != before.getSettings().getOrderByKey()) {
            // The order can change only while no job is open.
            var plain = positions.clone();
            plain.getPositionsBuilderList().forEach(CheckpointPosition.Builder::clearProgress);
            ReadTopic.restore(site, plain, topics).seekQueue();
            alter(QueueSettings.newBuilder().setOrderByKey(wanted.getOrderByKey()));
        }
        ReadTopic.restore(site, positions, topics).seekQueue().ifPresent(notes::add);
        alter(wanted.toBuilder().clearDeadTopic().clearPaused());
        long unkicked = stored.getKickedJobs() == 0 ? 0 : stored.getKickedJobs() - kickedJobs();
        if (unkicked > 0) {
            warnings.add("queue '%s' had %d unfinished jobs from a kick, which are dead letters again. Repeat it: %s"
                    .formatted(name, unkicked, ShellCommand.format("weirlog queue kick %s", name)));
        }
    }

    private void alter(QueueSettings.Builder settings) {
        site.call(
                QueueServiceGrpc.getAlterQueueMethod(),
                AlterQueueRequest.newBuilder()
                        .setQueue(name)
                        .setSettings(settings)
                        .build());
    }

    /// A kick goes on only if its progress was exported and imported.
    private long kickedJobs() {
        return describe().stream()
                .flatMap(queue -> queue.getPartitionsList().stream())
                .filter(QueuePartition::getOfDeadTopic)
                .mapToLong(partition -> ReaderSurvey.unfinished(partition.getFigures()))
                .sum();
    }

    private Optional<DescribeQueueResponse> describe() {
        return site.find(
                QueueServiceGrpc.getDescribeQueueMethod(),
                DescribeQueueRequest.newBuilder().setQueue(name).build(),
                Set.of(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE));
    }

    /// Without this mark, a queue that names no topic would read the topic of its own name.
    private DescribeQueueResponse create() {
        var settings = QueueSettings.newBuilder().putShareConfigs(ConfigQueues.MARK, ConfigQueues.MARK_CONFIGS);
        var request = CreateQueueRequest.newBuilder()
                .setQueue(name)
                .setSettings(settings)
                .setRequestId(Uuids.bytes(UUID.randomUUID()));
        site.call(QueueServiceGrpc.getCreateQueueMethod(), request.build());
        return DescribeQueueResponse.newBuilder().setSettings(settings).build();
    }

    /// Added topics are read from their start until the seek, so that a repetition finds no position that skips jobs.
    private AlterQueueRequest.Builder change(DescribeQueueResponse before) {
        var wanted = stored.getQueueSettings();
        var settings = SettingsMessages.explicit(wanted)
                .setPaused(wanted.getPaused() || stored.getQueueTopicsCount() > 0)
                .clearOrderByKey()
                .clearStartAgo()
                .setStart(Positions.EARLIEST);
        // The empty name would decline a dead topic, which the queue is to get in the raise to level 7.
        if (SettingsMessages.precedesHolds(wanted)
                && wanted.getDeadTopic().equals(before.getSettings().getDeadTopic())
                && wanted.getDeadTopic().isEmpty()) {
            settings.clearDeadTopic();
        }
        before.getSettings()
                .getShareConfigsMap()
                .keySet()
                .forEach(key -> settings.putShareConfigs(key, wanted.getShareConfigsOrDefault(key, "")));
        var change = AlterQueueRequest.newBuilder().setQueue(name).setSettings(settings);
        var surplus = before.getSummary().getTopicsList().stream()
                .map(QueueTopic::getTopic)
                .collect(Collectors.toCollection(TreeSet::new));
        var opened = topics.values().stream().map(ReadTopic::name).collect(Collectors.toSet());
        for (var topic : stored.getQueueTopicsList()) {
            if (opened.contains(topic.getTopic())) {
                surplus.remove(topic.getTopic());
                change.addSetTopics(topic);
            } else if (isFirst && !later.contains(topic.getTopic())) {
                warnings.add(
                        "queue '%s' does not read topic %s, which has no promoted copy. Create or open the topic, and run: %s"
                                .formatted(
                                        name,
                                        topic.getTopic(),
                                        ShellCommand.format(
                                                "weirlog queue alter %s --topic %s=%s",
                                                name, topic.getTopic(), topic.getPriority())));
            }
        }
        return isFirst ? change.addAllRemoveTopics(surplus) : change;
    }

    /// Returns a position for each partition. Without a stored one, the queue keeps its own or reads from the start.
    private Collection<CheckpointPosition> positions(DescribeQueueResponse before) {
        var positions = new LinkedHashMap<Place, CheckpointPosition>();
        var names = allTopics(stored).collect(Collectors.toSet());
        for (var topic : topics.values()) {
            for (int number = 0; names.contains(topic.name()) && topic.hasPartition(number); number++) {
                var place = new Place(topic.view().id(), number);
                positions.put(place, place.at(0).build());
            }
        }
        for (var own : before.getPartitionsList()) {
            var place = new Place(own.getTopicId(), own.getPartition());
            // A queue begins at the end of its dead topic, so an interrupted setup may have left it there.
            if (!own.getOfDeadTopic()) {
                positions.replace(
                        place,
                        place.at(own.getStartOffset())
                                .setFirstOffset(own.getFirstOffset())
                                .build());
            }
        }
        stored.getPositionsList().forEach(one -> positions.replace(Place.of(one), one));
        return positions.values();
    }
}
