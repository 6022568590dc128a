package io.weirlog.server.restore;

import static java.util.stream.Collectors.partitioningBy;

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
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.group.GroupRecordCodec;
import io.weirlog.server.group.OffsetHistory;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.trash.EarlierCopies;
import io.weirlog.server.trash.RestoreRights;
import io.weirlog.server.trash.RestoredOffsets;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Gives groups and queues their positions from before a deletion, in a topic that the trash has filled. It may be
/// repeated until that topic opens, because no reader moves there earlier.
final class TrashReaders implements ReaderRestore.Target {
    private final ClusterCalls calls;
    private final Supplier<MetadataImage> images;
    private final Consumer<String> notes;
    private final RestoreRights rights;
    private final TrashedTopic trashed;
    private final TopicImage source;
    private final NewTopic target;
    private final ByteString sourceId;
    /// By partition of the target.
    private final List<RestoredOffsets> offsets;

    private final EarlierCopies earlier;

    private volatile Optional<String> failure = Optional.empty();

    /// Blocks.
    TrashReaders(ClusterCalls calls, Supplier<MetadataImage> images, TrashPlan plan, Consumer<String> notes) {
        this.calls = calls;
        this.images = images;
        this.notes = notes;
        rights = plan.rights();
        trashed = plan.source();
        source = trashed.topic();
        target = plan.topic();
        sourceId = Uuids.bytes(source.id());
        var created = images.get().topic(id());
        offsets = ClusterCalls.concurrently(plan.numbers().toList(), number -> {
            var planned = plan.partition(number);
            var copied = created.map(topic -> offsets(topic, number)).filter(log -> log.end() > 0);
            return new RestoredOffsets(
                    copied.map(RestoredOffsets::start).orElse(planned.start()),
                    Math.max(copied.map(RestoredOffsets::end).orElse(0L), planned.end()),
                    planned.gapsOfCopy(trashed.copyLacksRecords() ? 0 : plan.position(number)));
        });
        earlier = EarlierCopies.of(trashed, offsets, this::offsets);
    }

    private RestoredOffsets offsets(TopicImage topic, int partition) {
        var log = new LeaderLog(calls, topic.name(), new TopicPartition(topic.id(), partition));
        return new RestoredOffsets(log.offset(Positions.EARLIEST), log.offset(Positions.LATEST), List.of());
    }

    /// Sends the notes of [#run], and changes nothing. Blocks.
    static void preview(ClusterCalls calls, Supplier<MetadataImage> images, TrashPlan plan, Consumer<String> notes) {
        try {
            new TrashReaders(calls, images, plan, notes).readers(false);
        } catch (ProblemException e) {
            notes.accept("the positions of groups and queues are unknown: " + e.getMessage());
        }
    }

    /// Blocks, and fails unless all readers have their positions. The target must have all its records.
    void run() {
        var image = images.get();
        var readers = readers(true).stream().map(this::restoreOf).collect(partitioningBy(ReaderRestore::isQueue));
        ClusterCalls.concurrently(
                readers.getOrDefault(true, List.of()),
                queue -> queue.attempt(() -> {
                    queue.createQueue(image, Set.of(), notes);
                    queue.restoreConfigurers(true);
                    queue.seekQueue();
                }));
        ClusterCalls.concurrently(readers.getOrDefault(false, List.of()), group -> group.attempt(group::commit));
        if (failure.isPresent() && !isOpen()) {
            throw RestoreProblems.refused(failure.get() + ". Repeat the restore, or restore without offsets");
        }
    }

    /// Returns the readers with their positions, and notes those that skip or repeat records, or are left out.
    ///
    /// @param waits whether to wait for transactions that have offsets of groups
    private List<CheckpointReader> readers(boolean waits) {
        // Under the old name, a reader without a position would begin again.
        if (earlier.haveAll() && !name().equals(source.name())) {
            notes.accept("no group or queue gets a position in topic %s, because an earlier restore has filled topic %s"
                    .formatted(name(), earlier.names()));
            return List.of();
        }
        if (earlier.successor().isPresent()) {
            notes.accept(
                    "groups repeat in topic %s what they have read in topic %s".formatted(name(), earlier.names()));
        }
        var queues = ClusterCalls.concurrently(allQueues(calls), packed -> queue(packed.unpack()));
        var groups = waits ? calls.retry(this::groups) : groups();
        return Stream.concat(queues.stream().flatMap(Optional::stream), groups.stream())
                .toList();
    }

    private static List<PackedReader> allQueues(ClusterCalls calls) {
        return calls.retry(
                () -> new ReaderSurvey(calls.services(), Deadline.after(ClusterCalls.ATTEMPT_SECONDS, TimeUnit.SECONDS))
                        .allQueues());
    }

    /// Returns, by partition, where the jobs end that any queue has given up as deleted. Blocks.
    static Map<Integer, Long> lostJobsEnds(ClusterCalls calls, TopicId topic) {
        var ends = new HashMap<Integer, Long>();
        ClusterCalls.concurrently(
                        allQueues(calls),
                        packed -> losses(calls, packed.unpack().getName(), Uuids.bytes(topic)))
                .forEach(losses -> losses.forEach((number, loss) ->
                        loss.getRangesList().forEach(range -> ends.merge(number, range.getToOffset(), Math::max))));
        return ends;
    }

    private boolean mayMove(CheckpointReader reader) {
        var missing = rights.missingFor(reader);
        missing.ifPresent(right -> notes.accept("%s gets no position in topic %s, because you have no right to %s"
                .formatted(rights.title(reader), name(), right)));
        return missing.isEmpty();
    }

    private void note(CheckpointReader reader, String format, long count) {
        if (count > 0) {
            notes.accept(rights.title(reader) + " " + format.formatted(count, name()));
        }
    }

    private ReaderRestore restoreOf(CheckpointReader reader) {
        return new ReaderRestore(calls, PackedReader.of(reader), _ -> Optional.of(this));
    }

    private List<CheckpointReader> groups() {
        var trims = new HashMap<Integer, OffsetHistory.Trim>();
        IntStream.range(0, offsets.size()).forEach(number -> trim(number).ifPresent(trim -> trims.put(number, trim)));
        var history = new OffsetHistory(source.id(), trashed.isDeleted(), trims);
        OffsetsTopic.in(images.get())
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
            long repeated = 0;
            long skipped = 0;
            for (int number = 0; number < offsets.size(); number++) {
                var position = positions.get(number);
                if (position != null) {
                    reader.addPositions(position(number, position.offset()).setNote(position.note()));
                    var restored = offsets.get(number);
                    long last = history.lastOffset(group, number).orElse(restored.start());
                    repeated += restored.present(position.offset(), last);
                    skipped += restored.missing(trashed.isDeleted() ? last : restored.clamp(last), restored.end());
                }
            }
            var built = reader.build();
            if (mayMove(built)) {
                note(built, "goes back by %s offsets in topic %s, and may have read them before", repeated);
                note(built, "skips %s offsets that topic %s lacks", skipped);
                readers.add(built);
            }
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
        var held = trashed.holdings()
                .of(new TopicPartition(source.id(), partition))
                .values();
        long start = offsets.get(partition).start();
        long end = trashed.isDeleted()
                ? held.stream()
                        .mapToLong(one -> one.getLog().getLogStartOffset())
                        .max()
                        .orElse(0)
                : offsets.get(partition).end();
        boolean lacksReplica = !trashed.absentReplicas().isEmpty();
        return start < end ? Optional.of(trim(held, lacksReplica, start, end)) : Optional.empty();
    }

    /// @param lacksReplica whether a broker with a replica did not answer
    static OffsetHistory.Trim trim(Collection<Holding> held, boolean lacksReplica, long start, long end) {
        var ranges = held.stream()
                .flatMap(TrashReaders::deletions)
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

    /// Evicted ranges count too, because the broker that saw the first deletion may no longer have its records.
    private static Stream<HeldRange> deletions(Holding holding) {
        var evicted = holding.getEvictedList().stream()
                .map(range -> HeldRange.newBuilder()
                        .setStartOffset(range.getStartOffset())
                        .setEndOffset(range.getEndOffset())
                        .setEnteredMillis(range.getEnteredMillis())
                        .build());
        return Stream.concat(holding.getRangesList().stream(), evicted);
    }

    /// Returns the queue as a reader of the target, unless it has nothing to do there.
    ///
    /// @param queue must be older than the losses, so that a job that is deleted meanwhile is in one of the two
    private Optional<CheckpointReader> queue(CheckpointReader queue) {
        var losses = losses(calls, queue.getName(), sourceId);
        var current = new HashMap<Integer, CheckpointPosition>();
        queue.getPositionsList().stream()
                .filter(one -> one.getTopicId().equals(sourceId))
                .forEach(one -> current.put(one.getPartition(), one));
        var reader = queue.toBuilder().clearPositions().clearQueueTopics().clearQueueConfigurers();
        var starts = new ArrayList<RestoredOffsets.QueueStart>();
        boolean isKnown = !current.isEmpty();
        for (int number = 0; number < offsets.size(); number++) {
            var restored = offsets.get(number);
            var now = Optional.ofNullable(current.get(number));
            var loss = losses.getOrDefault(number, QueueLossRecord.getDefaultInstance());
            isKnown |= loss.getRangesList().stream().anyMatch(range -> range.getToOffset() > restored.start());
            var start =
                    restored.queueStart(now, loss, earlier.taken(queue, number, restored.end()), trashed.isDeleted());
            starts.add(start);
            reader.addPositions(position(number, start.offset()).setFirstOffset(start.firstOffset()));
        }
        if (!isKnown) {
            return Optional.empty();
        }
        var deadTopic = queue.getQueueSettings().getDeadTopic();
        if (deadTopic.equals(name())) {
            return Optional.of(reader.build()).filter(_ -> mayMove(queue));
        }
        if (deadTopic.equals(source.name()) || losses.values().stream().anyMatch(QueueLossRecord::getOfDeadTopic)) {
            notes.accept(
                    rights.title(queue) + " can kick its letters in " + name() + " only once that is its dead topic");
            return Optional.empty();
        }
        long skipped =
                starts.stream().mapToLong(RestoredOffsets.QueueStart::skipped).sum();
        boolean hasNoJobs = !trashed.isDeleted()
                && skipped == 0
                && reader.getPositionsList().stream().allMatch(this::isAtEnd);
        if (hasNoJobs || !mayMove(queue)) {
            return Optional.empty();
        }
        note(
                queue,
                "skips up to %s jobs in topic %s that were deleted earlier. `weirlog queue seek` runs them, and also"
                        + " the finished jobs after them",
                skipped);
        note(
                queue,
                "repeats up to %s finished jobs in topic %s, which follow unfinished ones",
                starts.stream().mapToLong(RestoredOffsets.QueueStart::repeated).sum());
        note(
                queue,
                "skips up to %s jobs that topic %s lacks",
                starts.stream().mapToLong(RestoredOffsets.QueueStart::missing).sum());
        return Optional.of(withTarget(reader, queue, losses));
    }

    /// Adds the target to the queue's topics, in the role that the source had.
    private CheckpointReader withTarget(
            CheckpointReader.Builder reader, CheckpointReader queue, Map<Integer, QueueLossRecord> losses) {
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
        return reader.build();
    }

    private static Map<Integer, QueueLossRecord> losses(ClusterCalls calls, String queue, ByteString sourceId) {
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

    private CheckpointPosition.Builder position(int partition, long offset) {
        return CheckpointPosition.newBuilder()
                .setTopicId(sourceId)
                .setPartition(partition)
                .setOffset(offset);
    }

    private boolean isAtEnd(CheckpointPosition position) {
        return position.getOffset() == offsets.get(position.getPartition()).end();
    }

    /// Returns whether another run of the same restore has opened the target. Its readers may have moved on since.
    private boolean isOpen() {
        return images.get()
                .topic(id())
                .filter(topic -> !RestoredTopics.isImporting(topic))
                .isPresent();
    }

    @Override
    public String name() {
        return target.name();
    }

    @Override
    public TopicId id() {
        return target.topicId();
    }

    @Override
    public boolean isPending() {
        return failure.isEmpty() && !isOpen();
    }

    @Override
    public boolean hasPartition(int partition) {
        return partition >= 0 && partition < offsets.size();
    }

    @Override
    public long clamp(int partition, long offset) {
        return offsets.get(partition).clamp(offset);
    }

    @Override
    public void fail(String why) {
        failure = Optional.of(why);
    }
}
