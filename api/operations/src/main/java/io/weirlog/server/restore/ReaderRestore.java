package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.QueueProgressRecord;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.SeekQueueRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Restores the positions of one group or queue in the pending topics. If that fails, these topics fail.
public final class ReaderRestore {
    /// A commit may have this many positions, even with notes of 4 KiB and the longest id of a Kafka group.
    static final int POSITIONS_PER_REQUEST = 128;

    /// The partitions of a topic should be imported together, because a key may have jobs in several of them.
    private static final int SEEKS_PER_REQUEST = 1_024;

    private final ServiceCalls calls;
    private final Function<ByteString, Optional<? extends Target>> lookup;
    private List<Target> topics;

    /// The reader without its positions, which are decoded only during a step.
    private final CheckpointReader reader;

    /// The former number of partitions of each topic that has grown. Its copy has got them all at once.
    private final Map<ByteString, Integer> growths = new HashMap<>();

    private PackedReader packed;
    private boolean wasLowered;

    /// A topic that is being restored, from the archive or the trash, or by a mirror.
    public interface Target {
        String name();

        TopicId id();

        boolean isPending();

        boolean hasPartition(int partition);

        /// Moves a reader's offset into the restored range. Elsewhere its reset policy might skip records.
        long clamp(int partition, long offset);

        /// Says that a queue needs the records from this offset on, so that they will not expire by age.
        default void hold(int partition, long offset) {}

        void fail(String why);

        /// Returns the value that the topic's config `mirror` must have at a commit.
        default Optional<String> guard() {
            return Optional.empty();
        }
    }

    private record Place(Target topic, int partition) {}

    /// @param lookup finds the restore of a topic id of the backup
    public ReaderRestore(
            ServiceCalls calls, PackedReader packed, Function<ByteString, Optional<? extends Target>> lookup) {
        this.calls = calls;
        this.packed = packed;
        this.lookup = lookup;
        var whole = packed.unpack();
        reader = whole.toBuilder().clearPositions().build();
        topics = positions(whole).keySet().stream().map(Place::topic).distinct().toList();
        whole.getPositionsList().stream()
                .filter(one -> one.getProgress().hasPartitionsBefore())
                .forEach(one -> growths.put(one.getTopicId(), one.getProgress().getPartitionsBefore()));
    }

    /// A queue that stores a group's configs has no topics, so it is restored with those of the group.
    static void attachConfigs(List<ReaderRestore> readers) {
        var ofGroups = new HashMap<String, List<Target>>();
        readers.stream().filter(one -> !one.isQueue()).forEach(one -> ofGroups.put(one.reader.getName(), one.topics));
        readers.stream()
                .filter(ReaderRestore::storesOnlyConfigs)
                .forEach(one -> one.topics = ofGroups.getOrDefault(one.reader.getName(), one.topics));
    }

    private boolean storesOnlyConfigs() {
        return ConfigQueues.storesOnlyConfigs(reader.getQueueSettings(), reader.getQueueTopicsList());
    }

    /// Rewinds to the positions of an earlier checkpoint, where these are lower.
    ///
    /// @param choice picks the target from an earlier position, which the reader may lack
    /// @return whether a position was rewound to the start
    boolean lowerTo(Map<String, PackedReader> earlier, UnaryOperator<Optional<CheckpointPosition>> choice) {
        long atStart = positionsAtStart();
        var before = packed;
        packed = packed.combinedWith(
                earlier,
                (now, then) -> choice.apply(then)
                        .map(target -> PackedReader.lowered(now, target))
                        .orElse(now));
        wasLowered |= !packed.equals(before);
        return positionsAtStart() > atStart;
    }

    boolean wasLowered() {
        return wasLowered;
    }

    private long positionsAtStart() {
        return positions(packed.unpack()).values().stream()
                .filter(one -> one.getOffset() == 0)
                .count();
    }

    /// Keeps the higher position where a restarted restore finds one in both the original and the abandoned topic.
    private Map<Place, CheckpointPosition> positions(CheckpointReader whole) {
        var positions = new LinkedHashMap<Place, CheckpointPosition>();
        for (var position : whole.getPositionsList()) {
            lookup.apply(position.getTopicId())
                    .filter(topic -> topic.hasPartition(position.getPartition()))
                    .ifPresent(topic -> positions.merge(
                            new Place(topic, position.getPartition()),
                            position,
                            (one, other) -> one.getOffset() > other.getOffset() ? one : other));
        }
        return positions;
    }

    String title() {
        return ReaderSurvey.title(reader);
    }

    boolean isQueue() {
        return reader.hasQueueSettings();
    }

    boolean isPending() {
        return topics().findAny().isPresent();
    }

    private Stream<Target> topics() {
        return topics.stream().filter(Target::isPending);
    }

    /// Runs a step if the reader has pending topics, and returns whether it still has.
    boolean attempt(Runnable step) {
        try {
            if (isPending()) {
                step.run();
            }
        } catch (ProblemException e) {
            topics().forEach(topic ->
                    topic.fail("the offsets of " + title() + " cannot be restored: " + e.getMessage()));
        }
        return isPending();
    }

    /// Fails if the group has members, which would apply their reset policy to the new topic before its offsets are
    /// restored.
    void requireNoMembers() {
        var request = DescribeGroupRequest.newBuilder()
                .setGroupId(reader.getName())
                .setWithoutOffsets(true)
                .build();
        if (!isQueue()
                && calls.find(
                                GroupsServiceGrpc.getDescribeGroupMethod(),
                                request,
                                Set.of(ErrorReason.ERROR_REASON_UNKNOWN_GROUP, ErrorReason.ERROR_REASON_INVALID_GROUP))
                        .filter(group -> group.getMembersCount() > 0)
                        .isPresent()) {
            throw RestoreProblems.refused("it has members. Stop them, or restore without offsets");
        }
    }

    /// Tells the topics which records a queue will hold, before they work out what expires.
    ///
    /// @param createsQueue whether the restore creates a missing queue
    void holdTopics(boolean createsQueue) {
        if (!isQueue()) {
            return;
        }
        boolean holds = describeQueue()
                .map(queue -> queue.getSummary().getHolds())
                .orElseGet(() -> createsQueue && SettingsMessages.holds(reader.getQueueSettings()));
        positions(packed.unpack()).forEach((place, position) -> {
            if (holds && !place.topic.name().equals(reader.getQueueSettings().getDeadTopic())) {
                place.topic.hold(place.partition, position.getOffset());
            }
        });
    }

    public void commit() {
        for (var chunk : chunks(_ -> true, POSITIONS_PER_REQUEST)) {
            var request = CommitOffsetsRequest.newBuilder()
                    .setGroupId(reader.getName())
                    .setAnyGroupId(true);
            for (var entry : chunk) {
                var place = entry.getKey();
                place.topic.guard().ifPresent(mark -> request.putIfMirror(place.topic.name(), mark));
                // Omit the leader epoch, because a lowered offset may belong to an earlier epoch.
                request.addOffsetsBuilder()
                        .setTopic(place.topic.name())
                        .setTopicId(Uuids.bytes(place.topic.id()))
                        .setPartition(place.partition)
                        .setNextOffset(offset(entry))
                        .setNote(entry.getValue().getNote());
            }
            calls.call(
                    GroupsServiceGrpc.getCommitOffsetsMethod(),
                    request.build(),
                    response -> response.getResultsList().stream().map(CommitResult::getProblem));
        }
    }

    /// Creates the queue, or adds the pending topics to it.
    ///
    /// @param failed the names of the topics that this restore has failed to restore
    void createQueue(MetadataImage image, Set<String> failed, Consumer<String> notes) {
        var names = topics().map(Target::name).collect(Collectors.toSet());
        var added = reader.getQueueTopicsList().stream()
                .filter(topic -> names.contains(topic.getTopic()))
                .toList();
        if (added.isEmpty() && !(storesOnlyConfigs() && describeQueue().isEmpty())) {
            return;
        }
        if (describeQueue().isPresent()) {
            calls.call(
                    QueueServiceGrpc.getAlterQueueMethod(),
                    AlterQueueRequest.newBuilder()
                            .setQueue(reader.getName())
                            .addAllSetTopics(added)
                            .build());
            return;
        }
        var settings = new DeadTopicRestore(calls, reader, image, notes).prepare(failed);
        calls.call(
                QueueServiceGrpc.getCreateQueueMethod(),
                CreateQueueRequest.newBuilder()
                        .setQueue(reader.getName())
                        .addAllTopics(added)
                        .setSettings(settings)
                        .putAllLetterOffsets(LetterRestore.offsets(calls, packed.unpack(), image))
                        .setRequestId(Uuids.bytes(UUID.randomUUID()))
                        .build());
    }

    /// Restores the users whose rights authorize the dead letters of the pending topics. These topics produce no dead
    /// letters before the restore ends.
    ///
    /// @param withRights whether the users' rights are restored too. Otherwise only their names count.
    void restoreConfigurers(boolean withRights) {
        var deadTopic = reader.getQueueSettings().getDeadTopic();
        if (reader.getQueueConfigurersCount() == 0
                || describeQueue()
                        .filter(queue -> queue.getSettings().getDeadTopic().equals(deadTopic))
                        .isEmpty()) {
            return;
        }
        var names = topics().map(Target::name).collect(Collectors.toSet());
        for (var who : reader.getQueueConfigurersList()) {
            var restored = who.toBuilder()
                    .setLoggedIn(who.getLoggedIn() && withRights)
                    .clearTopics()
                    .addAllTopics(
                            who.getTopicsList().stream().filter(names::contains).toList());
            calls.call(
                    QueueCoordinatorServiceGrpc.getChangeQueueMethod(),
                    ChangeQueueRequest.newBuilder()
                            .setQueue(reader.getName())
                            .setRequestId(Uuids.bytes(UUID.randomUUID()))
                            .setRestoreConfigurer(restored)
                            .build());
        }
    }

    /// Imports the queue's positions with their progress. Leaves out the topics that the queue no longer reads.
    ///
    /// @return a note if the queue has only got its oldest unfinished job in some partition
    public Optional<String> seekQueue() {
        var names = describeQueue().stream()
                .flatMap(queue -> Stream.concat(
                        queue.getSummary().getTopicsList().stream().map(QueueTopic::getTopic),
                        Stream.of(queue.getSettings().getDeadTopic())))
                .collect(Collectors.toSet());
        int lacking = 0;
        for (var chunk : chunks(names::contains, SEEKS_PER_REQUEST)) {
            var request = SeekQueueRequest.newBuilder().setQueue(reader.getName());
            for (var entry : chunk) {
                var seek = request.addSeeksBuilder()
                        .setTopic(entry.getKey().topic.name())
                        .setPartition(entry.getKey().partition)
                        .setFirstOffset(entry.getValue().getFirstOffset())
                        .setProgress(progress(entry));
                seek.getPositionBuilder().setOffset(offset(entry));
                lacking += seek.getProgress().isEmpty() ? 0 : 1;
            }
            lacking -= calls.call(QueueServiceGrpc.getSeekQueueMethod(), request.build())
                    .getImportedPartitions();
        }
        return lacking == 0
                ? Optional.empty()
                : Optional.of(title() + " repeats the finished jobs that follow an unfinished one, because it lacks"
                        + " memory or has another order here, or the cluster's feature level is not raised");
    }

    /// A queue that goes back before its progress still learns of its topic's growth, or keys would lose their order.
    private ByteString progress(Map.Entry<Place, CheckpointPosition> entry) {
        var position = entry.getValue();
        boolean applies = position.hasProgress()
                && offset(entry) >= position.getProgress().getStartOffset();
        var progress =
                applies ? withinTopic(entry) : QueueProgressRecord.newBuilder().setOrdered(true);
        Optional.ofNullable(growths.get(position.getTopicId())).ifPresent(progress::setPartitionsBefore);
        return applies || progress.hasPartitionsBefore() ? progress.build().toByteString() : ByteString.EMPTY;
    }

    /// New records will get the offsets after the restored ones, so the progress must not reach beyond those.
    private static QueueProgressRecord.Builder withinTopic(Map.Entry<Place, CheckpointPosition> entry) {
        var progress = entry.getValue().getProgress();
        LongUnaryOperator cut =
                offset -> Math.min(offset, entry.getKey().topic.clamp(entry.getKey().partition, offset));
        long kickEnd = cut.applyAsLong(progress.getKickEndOffset());
        return progress.toBuilder()
                .setNextOffset(cut.applyAsLong(progress.getNextOffset()))
                .setKickEndOffset(kickEnd)
                .setKickedLetters(Math.min(progress.getKickedLetters(), kickEnd))
                .clearDroppedOffsets()
                .addAllDroppedOffsets(progress.getDroppedOffsetsList().stream()
                        .filter(offset -> cut.applyAsLong(offset + 1) > offset)
                        .toList());
    }

    private Optional<DescribeQueueResponse> describeQueue() {
        return calls.find(
                QueueServiceGrpc.getDescribeQueueMethod(),
                DescribeQueueRequest.newBuilder().setQueue(reader.getName()).build(),
                Set.of(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE));
    }

    private List<List<Map.Entry<Place, CheckpointPosition>>> chunks(Predicate<String> names, int size) {
        return positions(packed.unpack()).entrySet().stream()
                .filter(entry -> entry.getKey().topic.isPending()
                        && names.test(entry.getKey().topic.name()))
                .gather(Gatherers.windowFixed(size))
                .toList();
    }

    private static long offset(Map.Entry<Place, CheckpointPosition> entry) {
        return entry.getKey()
                .topic
                .clamp(entry.getKey().partition, entry.getValue().getOffset());
    }
}
