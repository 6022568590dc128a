package io.weirlog.server.queue.routing;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.JobOffset;
import io.weirlog.internal.v1.JobPartition;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.group.LogEnds;
import io.weirlog.server.partition.PartitionGaps;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.QueueRetention;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.QueueFigures;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.StartPosition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Looks up offsets for queues at the partitions' leaders.
public final class QueuePositions {
    private static final int SEEKS_MAX = 10_000;

    private final TopicLookup topics;
    private final LogEnds ends;
    private final InstantSource clock;
    private final Executor executor;

    /// @param executor runs blocking tasks
    public QueuePositions(TopicLookup topics, LogEnds ends, InstantSource clock, Executor executor) {
        this.clock = clock;
        this.topics = topics;
        this.ends = ends;
        this.executor = executor;
    }

    record Found(ListOffsetsPartition query, ListedOffset listed) {
        JobOffset offset() {
            return JobOffset.newBuilder()
                    .setPartition(JobPartition.newBuilder()
                            .setTopicId(query.getTopicId())
                            .setPartition(query.getPartition()))
                    .setOffset(listed.getOffset())
                    .build();
        }

        QueuePosition position() {
            return QueuePosition.newBuilder()
                    .setTopic(query.getTopic())
                    .setPartition(query.getPartition())
                    .setOffset(listed.getOffset())
                    .build();
        }
    }

    /// Returns where the queue begins in its added topics, so that it misses no record that is written after the change
    /// was answered. The coordinator looks up the partitions that have no leader now.
    ///
    /// A topic whose retention follows the queue is read from its start, because skipped records would be deleted.
    CompletableFuture<List<JobOffset>> starts(String queue, QueueSettings before, QueueSettings after) {
        var start = SettingsMessages.position(
                after.start() instanceof Start.Ago(var millis)
                        ? new Start.Time(Math.max(0, clock.millis() - millis))
                        : after.start());
        var queries = after.topics().keySet().stream()
                .filter(name -> !before.topics().containsKey(name))
                .flatMap(name -> topics.image().topic(name).stream())
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> query(
                                topic,
                                partition.partition(),
                                QueueRetention.queueOf(topic).equals(queue) ? Positions.EARLIEST : start)))
                .toList();
        return find(queries, SettingsMessages.isolation(after))
                .thenApply(found -> found.stream()
                        // A failed lookup gives offset 0. Keep it only if the configured start would skip records.
                        .filter(one -> !one.listed().hasProblem()
                                || !one.query().getPosition().equals(start))
                        .map(Found::offset)
                        .toList());
    }

    /// Fails unless all offsets are found.
    CompletableFuture<List<Found>> seek(DescribeQueueResponse queue, List<QueueSeek> seeks, Consumer<String> check) {
        if (seeks.isEmpty() || seeks.size() > SEEKS_MAX) {
            throw ProblemException.invalid("a request has 1 to " + SEEKS_MAX + " seeks, not " + seeks.size());
        }
        var own = SettingsMessages.decode(queue).topics().keySet();
        var queries = new HashMap<TopicPartition, ListOffsetsPartition>();
        var targets = new HashSet<QueueSeek>();
        for (var seek : seeks.reversed()) {
            if (seek.getPosition().getPositionCase() == StartPosition.PositionCase.POSITION_NOT_SET) {
                throw ProblemException.invalid("a seek needs a `position`");
            }
            boolean movesLetters = seek.getTopic().equals(queue.getSettings().getDeadTopic());
            if (!seek.getTopic().isEmpty() && !own.contains(seek.getTopic()) && !movesLetters) {
                throw ProblemException.invalid(
                        "the queue has no topic '" + ServerProblems.shortened(seek.getTopic()) + "'");
            }
            if (targets.add(seek.toBuilder().clearPosition().build())) {
                var names = seek.getTopic().isEmpty()
                        ? own.stream()
                                .filter(name -> topics.image().topic(name).isPresent())
                                .toList()
                        : List.of(seek.getTopic());
                names.forEach(check.andThen(name -> addQueries(queries, name, seek)));
            }
        }
        return findAll(queries.values(), queue.getSettings().getIsolation());
    }

    /// Returns the offsets in the dead topic that a creation names. Fails unless the log has them all.
    CompletableFuture<List<Found>> letterStarts(CreateQueueRequest request) {
        var queries = new HashMap<TopicPartition, ListOffsetsPartition>();
        request.getLetterOffsetsMap().forEach((partition, offset) -> {
            var seek = QueueSeek.newBuilder().setPartition(partition);
            seek.getPositionBuilder().setOffset(offset);
            addQueries(queries, request.getSettings().getDeadTopic(), seek.build());
        });
        return findAll(queries.values(), request.getSettings().getIsolation());
    }

    private CompletableFuture<List<Found>> findAll(Collection<ListOffsetsPartition> queries, Isolation isolation) {
        var ordered = queries.stream()
                .sorted(Comparator.comparing(ListOffsetsPartition::getTopic)
                        .thenComparingInt(ListOffsetsPartition::getPartition))
                .toList();
        return find(ordered, isolation).thenApply(found -> {
            ProblemException.throwIfPresent(found.stream()
                    .map(Found::listed)
                    .filter(ListedOffset::hasProblem)
                    .map(ListedOffset::getProblem)
                    .findFirst());
            return found;
        });
    }

    /// Adds the starts of the logs to a seek, so that the queue can tell deleted jobs from skipped ones. A restore's
    /// seek needs none. Fails unless all offsets are found.
    CompletableFuture<ChangeQueueRequest> withLogStarts(List<Found> targets, ChangeQueueRequest.Builder change) {
        var queries = targets.stream()
                .filter(_ -> !change.getRestores())
                .map(one ->
                        one.query().toBuilder().setPosition(Positions.EARLIEST).build())
                .toList();
        return findAll(queries, Isolation.ISOLATION_READ_UNCOMMITTED).thenApply(found -> {
            found.forEach(one -> change.addLogStarts(one.offset()));
            return change.build();
        });
    }

    /// Adds the progress that the seeks carry. Below its feature level, the queue is only moved.
    CompletableFuture<ChangeQueueRequest.Builder> withImports(
            List<QueueSeek> seeks, List<Found> targets, ChangeQueueRequest.Builder change) {
        return Feature.QUEUE_PROGRESS.isIn(topics.image().featureLevel())
                ? new QueueImports(ends, executor).of(seeks, targets).thenApply(change::addAllImports)
                : CompletableFuture.completedFuture(change);
    }

    /// Marks the seek of a restore or a promotion. It skips only finished jobs, and restores the first offsets.
    void markRestore(List<QueueSeek> seeks, ChangeQueueRequest.Builder change) {
        var image = topics.image();
        if (seeks.stream()
                .allMatch(seek -> image.topic(seek.getTopic())
                        .filter(topic -> RestoredTopics.awaitsReaders(image, topic)
                                || RestoredTopics.closedByMirror(topic).isPresent())
                        .isPresent())) {
            change.setRestores(true);
            seeks.stream()
                    .filter(seek -> seek.getFirstOffset() > 0)
                    .forEach(seek -> change.addBeginningsBuilder()
                            .setOffset(seek.getFirstOffset())
                            .getPartitionBuilder()
                            .setTopicId(Uuids.bytes(
                                    image.topic(seek.getTopic()).orElseThrow().id()))
                            .setPartition(seek.getPartition()));
        }
    }

    private void addQueries(Map<TopicPartition, ListOffsetsPartition> queries, String name, QueueSeek seek) {
        var only = seek.hasPartition() ? OptionalInt.of(seek.getPartition()) : OptionalInt.empty();
        var topic = topics.require(name, ByteString.EMPTY, only);
        var numbers = only.isPresent()
                ? only.stream()
                : IntStream.range(0, topic.partitions().size());
        numbers.forEach(number ->
                queries.putIfAbsent(new TopicPartition(topic.id(), number), query(topic, number, seek.getPosition())));
    }

    /// Adds the records that the coordinator has not heard of yet.
    CompletableFuture<DescribeQueueResponse> withEnds(DescribeQueueResponse queue) {
        var queries = queue.getPartitionsList().stream()
                .map(one -> Positions.query(one.getTopic(), one.getTopicId(), one.getPartition(), Positions.LATEST))
                .toList();
        return list(queries, Isolation.ISOLATION_READ_UNCOMMITTED).thenApply(listed -> {
            var response = queue.toBuilder();
            var figures = response.getSummaryBuilder().getFiguresBuilder();
            for (int i = 0; i < listed.size(); i++) {
                var partition = response.getPartitionsBuilder(i);
                long end = listed.get(i).getOffset();
                if (listed.get(i).hasProblem()) {
                    partition.setProblem(listed.get(i).getProblem());
                } else if (end > partition.getEndOffset()) {
                    long more = PartitionGaps.of(topics.image(), partition.getTopic(), partition.getPartition())
                            .between(partition.getEndOffset(), end);
                    partition.setEndOffset(end);
                    if (partition.hasStartOffset() && !partition.getOfDeadTopic()) {
                        addUnread(partition.getFiguresBuilder(), more);
                        addUnread(figures, more);
                    }
                }
            }
            return response.build();
        });
    }

    private static void addUnread(QueueFigures.Builder figures, long jobs) {
        figures.setReady(figures.getReady() + jobs);
        if (figures.hasPut()) {
            figures.setPut(figures.getPut() + jobs);
        }
    }

    /// Looks up the offsets. A timestamp after the last record resolves to the log's end, which is looked up first so
    /// that no record is skipped.
    private CompletableFuture<List<Found>> find(List<ListOffsetsPartition> queries, Isolation isolation) {
        var byTime = queries.stream().anyMatch(query -> query.getPosition().hasTimestamp());
        var endQueries = queries.stream()
                .filter(_ -> byTime)
                .map(query -> query.toBuilder().setPosition(Positions.LATEST).build())
                .toList();
        return list(endQueries, isolation)
                .thenCompose(latest -> list(queries, isolation).thenApply(listed -> {
                    var found = new ArrayList<Found>();
                    for (int i = 0; i < listed.size(); i++) {
                        var one = listed.get(i);
                        found.add(new Found(queries.get(i), one.hasOffset() || one.hasProblem() ? one : latest.get(i)));
                    }
                    return found;
                }));
    }

    private CompletableFuture<List<ListedOffset>> list(List<ListOffsetsPartition> queries, Isolation isolation) {
        var request = ListOffsetsRequest.newBuilder()
                .addAllPartitions(queries)
                .setIsolation(isolation)
                .build();
        return queries.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : CompletableFuture.completedFuture(request).thenComposeAsync(ends::list, executor);
    }

    private static ListOffsetsPartition query(TopicImage topic, int partition, StartPosition position) {
        return Positions.query(topic.name(), Uuids.bytes(topic.id()), partition, position);
    }
}
