package io.weirlog.server.restore;

import static java.util.stream.Collectors.partitioningBy;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.BackupFolder;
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
import io.weirlog.server.trash.RestoredOffsets.Span;
import io.weirlog.server.trash.TrashedTopic;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.QueueLossRecord;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QueueTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
                    planned.gapsOfCopy(trashed.copyLacksRecords() ? 0 : plan.position(number)),
                    TopicConfigs.gaps(source.configs()).of(number));
        });
        earlier = EarlierCopies.of(trashed);
    }

    private RestoredOffsets offsets(TopicImage topic, int partition) {
        var log = log(topic, partition);
        return new RestoredOffsets(log.offset(Positions.EARLIEST), log.offset(Positions.LATEST), List.of());
    }

    private LeaderLog log(TopicImage topic, int partition) {
        return new LeaderLog(calls, topic.name(), new TopicPartition(topic.id(), partition));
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
                    queue.seekQueue().ifPresent(notes);
                }));
        ClusterCalls.concurrently(readers.getOrDefault(false, List.of()), group -> group.attempt(group::commit));
        if (failure.isPresent() && !isOpen()) {
            throw RestoreProblems.refused(failure.get() + ". Repeat the restore, or restore without offsets");
        }
    }

    /// Returns the readers with their positions, and notes those that skip or repeat records, or are left out.
    ///
    /// @param isCopied false for a preview, which neither waits for transactions nor has records to compare
    private List<CheckpointReader> readers(boolean isCopied) {
        earlier.successor()
                .ifPresent(topic -> notes.accept(
                        "groups repeat in topic %s what they have read in topic %s".formatted(name(), topic.name())));
        var queues = ClusterCalls.concurrently(allQueues(calls), packed -> queue(packed.unpack(), isCopied));
        var groups = isCopied ? calls.retry(this::groups) : groups();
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
        var trims = new HashMap<Integer, Long>();
        for (int number = 0; number < offsets.size(); number++) {
            long start = offsets.get(number).start();
            if (!trashed.isDeleted() || start < trashed.startAtDeletion(number)) {
                trims.put(number, trashed.firstDeletionEnd(number, start));
            }
        }
        var history = new OffsetHistory(source.id(), trashed.isDeleted(), trims);
        OffsetsTopic.in(images.get())
                .ifPresent(topic -> topic.partitions()
                        .forEach(partition ->
                                log(topic, partition.partition()).records(0).forEach(record -> add(record, history))));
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
                var position = positions.getOrDefault(number, OffsetHistory.UNKNOWN);
                reader.addPositions(position(number, position.offset()).setNote(position.note()));
                var restored = offsets.get(number);
                long last = history.lastOffset(group, number).orElse(restored.start());
                repeated += restored.present(position.offset(), last);
                skipped += restored.missing(trashed.isDeleted() ? last : restored.clamp(last), restored.end());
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

    /// Returns the queue as a reader of the target, unless it has nothing to do there.
    ///
    /// @param queue must be older than the losses, so that a job that is deleted meanwhile is in one of the two
    private Optional<CheckpointReader> queue(CheckpointReader queue, boolean isCopied) {
        var losses = losses(calls, queue.getName(), sourceId);
        var current = new HashMap<Integer, CheckpointPosition>();
        queue.getPositionsList().stream()
                .filter(one -> one.getTopicId().equals(sourceId))
                .forEach(one -> current.put(one.getPartition(), one));
        var reader = queue.toBuilder().clearPositions().clearQueueTopics().clearQueueConfigurers();
        var starts = new ArrayList<RestoredOffsets.QueueStart>();
        var copies = earlier.readBy(queue);
        boolean isKnown = !current.isEmpty();
        for (int number = 0; number < offsets.size(); number++) {
            var restored = offsets.get(number);
            var now = Optional.ofNullable(current.get(number));
            var loss = losses.getOrDefault(number, QueueLossRecord.getDefaultInstance());
            isKnown |= loss.getRangesList().stream().anyMatch(range -> range.getToOffset() > restored.start());
            var start = restored.queueStart(now, loss, unknownTo(copies, number, isCopied), trashed.isDeleted());
            starts.add(start);
            var position = position(number, start.offset()).setFirstOffset(start.firstOffset());
            reader.addPositions(loss.hasProgress() ? position.setProgress(loss.getProgress()) : position);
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
        if (!copies.isEmpty()) {
            notes.accept("%s runs only the jobs of topic %s from the first one that is not in %s"
                    .formatted(
                            rights.title(queue),
                            name(),
                            BackupFolder.some(
                                    copies.stream().map(TopicImage::name).toList())));
        }
        // Under the old name, a queue without a position would begin again.
        boolean hasNoJobs = (!trashed.isDeleted() || !copies.isEmpty())
                && !name().equals(source.name())
                && reader.getPositionsList().stream().allMatch(this::isAtEnd);
        if (hasNoJobs || !mayMove(queue)) {
            return Optional.empty();
        }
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

    /// Returns offsets that include each record of the target which none of the earlier copies has. Offsets alone
    /// cannot tell, because a copy may have holes, and writers may have used the offsets of records that it lacked.
    private Span unknownTo(List<TopicImage> copies, int partition, boolean isCopied) {
        var restored = offsets.get(partition);
        var unknown = new Span(restored.start(), restored.end());
        for (var copy : copies) {
            if (copy.partition(partition).isPresent()) {
                var own = new LeaderLog(calls, name(), new TopicPartition(id(), partition));
                var known = offsets(copy, partition);
                if (known.start() < unknown.end() && unknown.start() < known.end()) {
                    unknown = isCopied
                            ? unknown.unknownTo(
                                    own.records(unknown.start()),
                                    log(copy, partition).records(unknown.start()))
                            : new Span(0, 0);
                }
            }
        }
        return unknown;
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
