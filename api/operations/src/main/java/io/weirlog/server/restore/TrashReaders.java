package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.HeldRange;
import io.weirlog.internal.v1.Holding;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.group.GroupRecordCodec;
import io.weirlog.server.group.OffsetHistory;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.trash.Holdings;
import io.weirlog.server.trash.TrashedTopic;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.QueueLossRecord;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QueueTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Gives groups and queues their positions from before a deletion, in a topic that the trash has filled. It may be
/// repeated until that topic opens, because no reader moves there earlier.
final class TrashReaders implements ReaderRestore.Target {
    private final ClusterCalls calls;
    private final Supplier<MetadataImage> images;
    private final TopicImage source;
    private final boolean isDeleted;
    private final Holdings holdings;
    private final boolean lacksReplica;
    private final TopicImage target;
    private final ByteString sourceId;
    /// The offsets of each partition of the target.
    private final List<Bounds> bounds;

    private volatile Optional<String> failure = Optional.empty();

    private record Bounds(long start, long end) {}

    /// Blocks. The target must have all its records.
    TrashReaders(ClusterCalls calls, Supplier<MetadataImage> images, TrashedTopic trashed, TopicImage target) {
        this.calls = calls;
        this.images = images;
        source = trashed.topic();
        isDeleted = trashed.isDeleted();
        holdings = trashed.holdings();
        lacksReplica = !trashed.absentReplicas().isEmpty();
        this.target = target;
        sourceId = Uuids.bytes(source.id());
        bounds = ClusterCalls.concurrently(target.partitions(), partition -> {
            var log = new LeaderLog(calls, target.name(), new TopicPartition(target.id(), partition.partition()));
            return new Bounds(log.offset(Positions.EARLIEST), log.offset(Positions.LATEST));
        });
    }

    /// Blocks, and fails unless all readers have their positions.
    void run(Consumer<String> notes) {
        var image = images.get();
        var all = calls.retry(
                () -> new ReaderSurvey(calls.services(), Deadline.after(ClusterCalls.ATTEMPT_SECONDS, TimeUnit.SECONDS))
                        .allQueues());
        var queues = ClusterCalls.concurrently(all, packed -> queue(packed.unpack(), notes)).stream()
                .flatMap(Optional::stream)
                .map(this::restoreOf)
                .toList();
        var groups =
                calls.retry(() -> groups(image)).stream().map(this::restoreOf).toList();
        ClusterCalls.concurrently(
                queues,
                queue -> queue.attempt(() -> {
                    queue.createQueue(image, notes);
                    queue.restoreConfigurers(image.featureLevel(), true);
                    queue.seekQueue(image.featureLevel());
                }));
        ClusterCalls.concurrently(groups, group -> group.attempt(group::commit));
        if (failure.isPresent() && !isOpen()) {
            throw RestoreProblems.refused(failure.get() + ". Repeat the restore, or restore without offsets");
        }
    }

    private ReaderRestore restoreOf(CheckpointReader reader) {
        return new ReaderRestore(calls, PackedReader.of(reader), _ -> Optional.of(this));
    }

    private List<CheckpointReader> groups(MetadataImage image) {
        var trims = new HashMap<Integer, OffsetHistory.Trim>();
        for (var partition : target.partitions()) {
            trim(partition.partition()).ifPresent(trim -> trims.put(partition.partition(), trim));
        }
        var history = new OffsetHistory(source.id(), isDeleted, trims);
        OffsetsTopic.in(image)
                .ifPresent(topic -> topic.partitions()
                        .forEach(partition -> new LeaderLog(
                                        calls, topic.name(), new TopicPartition(topic.id(), partition.partition()))
                                .readAll(record -> add(record, history))));
        if (history.hasPending()) {
            throw new ProblemException(
                    ServerProblems.trashUndecided("a transaction with a group's offsets in the topic has not ended"));
        }
        var readers = new ArrayList<CheckpointReader>();
        history.positions().forEach((group, positions) -> {
            var reader = CheckpointReader.newBuilder().setName(group.value());
            positions.forEach((partition, position) ->
                    reader.addPositions(position(partition, position.offset()).setNote(position.note())));
            readers.add(reader.build());
        });
        return readers;
    }

    private static void add(ConsumedRecord record, OffsetHistory history) {
        try {
            history.add(GroupRecordCodec.decode(
                    record.getKey(), Optional.of(record.getValue()).filter(_ -> record.hasValue())));
        } catch (MalformedRecordException e) {
            throw RestoreProblems.refused("the groups' offsets cannot be restored: " + e.getMessage());
        }
    }

    /// Describes the restored records that had left the partition while the source existed.
    private Optional<OffsetHistory.Trim> trim(int partition) {
        var held = holdings.of(new TopicPartition(source.id(), partition)).values();
        long start = bounds.get(partition).start();
        long end = isDeleted
                ? held.stream()
                        .mapToLong(one -> one.getLog().getLogStartOffset())
                        .max()
                        .orElse(0)
                : bounds.get(partition).end();
        return start < end ? Optional.of(trim(held, lacksReplica, start, end)) : Optional.empty();
    }

    /// @param lacksReplica whether a broker with a replica did not answer
    static OffsetHistory.Trim trim(Collection<Holding> held, boolean lacksReplica, long start, long end) {
        var ranges = held.stream()
                .flatMap(one -> one.getRangesList().stream())
                .filter(range -> range.getStartOffset() < end && range.getEndOffset() > start)
                .toList();
        // The time is unknown if an earlier attempt has copied the first records, and they were evicted since.
        // An absent replica may have been the leader, and the others may have learnt of the deletion much later.
        long millis = !lacksReplica && ranges.stream().anyMatch(range -> range.getStartOffset() <= start)
                ? ranges.stream().mapToLong(HeldRange::getEnteredMillis).min().orElseThrow()
                : 0;
        long firstEnd = ranges.stream().mapToLong(HeldRange::getEndOffset).reduce(end, Math::min);
        return new OffsetHistory.Trim(millis, firstEnd, end);
    }

    /// Returns the queue as a reader of the target, unless it has nothing to do there.
    ///
    /// @param queue must be older than the losses, so that a job that is deleted meanwhile is in one of the two
    private Optional<CheckpointReader> queue(CheckpointReader queue, Consumer<String> notes) {
        var losses = losses(queue.getName());
        var known = positions(queue, losses);
        if (known.isEmpty()) {
            return Optional.empty();
        }
        var reader = queue.toBuilder().clearPositions().clearQueueTopics().clearQueueConfigurers();
        for (int partition = 0; partition < bounds.size(); partition++) {
            reader.addPositions(
                    known.getOrDefault(partition, position(partition, 0).build()));
        }
        var deadTopic = queue.getQueueSettings().getDeadTopic();
        if (deadTopic.equals(target.name())) {
            return Optional.of(reader.build());
        }
        if (deadTopic.equals(source.name()) || losses.values().stream().anyMatch(QueueLossRecord::getOfDeadTopic)) {
            notes.accept(ReaderSurvey.title(queue) + " can kick its letters in " + target.name()
                    + " only once that is its dead topic");
            return Optional.empty();
        }
        if (!isDeleted && reader.getPositionsList().stream().allMatch(this::isAtEnd)) {
            return Optional.empty();
        }
        int priority = queue.getQueueTopicsList().stream()
                .filter(topic -> topic.getTopic().equals(source.name()))
                .map(QueueTopic::getPriority)
                .findFirst()
                .or(() -> losses.values().stream()
                        .map(QueueLossRecord::getPriority)
                        .findFirst())
                .orElse(0);
        reader.addQueueTopicsBuilder().setTopic(target.name()).setPriority(priority);
        // Dead letters need the rights of the user who added the source, or else of one who added another topic.
        var configurers = queue.getQueueConfigurersList();
        configurers.stream()
                .filter(who -> who.getTopicsList().contains(source.name()))
                .findFirst()
                .or(() -> configurers.stream().findFirst())
                .ifPresent(who ->
                        reader.addQueueConfigurers(who.toBuilder().clearTopics().addTopics(target.name())));
        return Optional.of(reader.build());
    }

    private Map<Integer, QueueLossRecord> losses(String queue) {
        var request = ChangeQueueRequest.newBuilder()
                .setQueue(queue)
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .setReadLossesTopicId(sourceId);
        return calls.find(
                        QueueCoordinatorServiceGrpc.getChangeQueueMethod(),
                        request.build(),
                        Set.of(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE))
                .map(response -> response.getLossesMap())
                .orElse(Map.of());
    }

    /// Returns the oldest job in each partition that is unfinished, or was deleted unfinished and is restored.
    private Map<Integer, CheckpointPosition> positions(CheckpointReader queue, Map<Integer, QueueLossRecord> losses) {
        var positions = new HashMap<Integer, CheckpointPosition>();
        queue.getPositionsList().stream()
                .filter(one -> one.getTopicId().equals(sourceId))
                .forEach(one -> positions.put(one.getPartition(), one));
        losses.forEach((partition, loss) -> loss.getRangesList().stream()
                .filter(range -> hasPartition(partition) && range.getToOffset() > clamp(partition, 0))
                .findFirst()
                .ifPresent(range -> positions.merge(
                        partition,
                        position(partition, range.getFromOffset())
                                .setFirstOffset(loss.getFirstOffset())
                                .build(),
                        (now, lost) -> now.getOffset() < lost.getOffset() ? now : lost)));
        return positions;
    }

    private CheckpointPosition.Builder position(int partition, long offset) {
        return CheckpointPosition.newBuilder()
                .setTopicId(sourceId)
                .setPartition(partition)
                .setOffset(offset);
    }

    private boolean isAtEnd(CheckpointPosition position) {
        return clamp(position.getPartition(), position.getOffset())
                == bounds.get(position.getPartition()).end();
    }

    /// Returns whether another run of the same restore has opened the target. Its readers may have moved on since.
    private boolean isOpen() {
        return images.get()
                .topic(target.id())
                .filter(topic -> !RestoredTopics.isImporting(topic))
                .isPresent();
    }

    @Override
    public String name() {
        return target.name();
    }

    @Override
    public TopicId id() {
        return target.id();
    }

    @Override
    public boolean isPending() {
        return failure.isEmpty() && !isOpen();
    }

    @Override
    public boolean hasPartition(int partition) {
        return partition >= 0 && partition < bounds.size();
    }

    @Override
    public long clamp(int partition, long offset) {
        return Math.clamp(
                offset, bounds.get(partition).start(), bounds.get(partition).end());
    }

    @Override
    public void fail(String why) {
        failure = Optional.of(why);
    }
}
