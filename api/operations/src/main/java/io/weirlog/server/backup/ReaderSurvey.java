package io.weirlog.server.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.QueueProgressRecord;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.QueueFigures;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TopicPartitions;
import io.weirlog.wire.Problems;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the positions of all groups and queues for one checkpoint. A coordinator that fails does not fail the
/// checkpoint: its groups and queues keep the positions of the previous one.
public final class ReaderSurvey {
    private static final long MIRROR_CALL_SECONDS = 5;

    private final Channel services;
    private final Supplier<Deadline> deadline;
    private final Purpose purpose;
    private final Map<String, PackedReader> found = new ConcurrentSkipListMap<>();
    /// By the title of a group, the partitions that its members read.
    private final Map<String, List<TopicPartitions>> assigned = new ConcurrentSkipListMap<>();
    /// The titles of the groups that have lost their offsets for lack of memory.
    private final Set<String> givenWay = new ConcurrentSkipListSet<>();
    private volatile Optional<String> failure = Optional.empty();

    /// A mirror is a client, which cannot ask for a queue's configurers. It deletes the readers that a survey lacks,
    /// so its listings need the newest metadata.
    public enum Purpose {
        BACKUP,
        MIRROR,
        /// Fails while a transaction may still change the offsets of a group, or finish a job.
        SWITCH,
        /// Reads only the groups and queues that take part in transactions.
        TRANSACTIONS
    }

    public ReaderSurvey(Channel services, Deadline deadline) {
        this(services, () -> deadline, Purpose.BACKUP);
    }

    private ReaderSurvey(Channel services, Supplier<Deadline> deadline, Purpose purpose) {
        this.services = services;
        this.deadline = deadline;
        this.purpose = purpose;
    }

    /// Each call has a deadline of its own, because the cluster may be far away.
    public ReaderSurvey(ServiceCalls calls, Purpose purpose) {
        this(calls.services(), () -> Deadline.after(MIRROR_CALL_SECONDS, TimeUnit.SECONDS), purpose);
    }

    /// Names a reader uniquely: a group and a queue may share a name.
    public static String title(CheckpointReader reader) {
        return (reader.hasQueueSettings() ? "queue '" : "group '") + reader.getName() + "'";
    }

    /// Blocks, and returns a reason if the result is incomplete.
    Optional<String> run() {
        addQueues();
        addGroups();
        return failure;
    }

    /// Blocks, and fails unless all coordinators answer.
    public List<PackedReader> allQueues() {
        addQueues();
        return complete();
    }

    /// Blocks, and fails unless all coordinators answer.
    public List<PackedReader> all() {
        run();
        return complete();
    }

    private List<PackedReader> complete() {
        ProblemException.throwIfPresent(
                failure.map(why -> ServerProblems.unavailable(ErrorReason.ERROR_REASON_NOT_COORDINATOR, why)));
        return List.copyOf(found.values());
    }

    private void addQueues() {
        pages(token -> {
            var page = queues().listQueues(ListQueuesRequest.newBuilder()
                    .setWithGroupConfigs(true)
                    .setOnlyTransactional(purpose == Purpose.TRANSACTIONS)
                    .setNewest(purpose != Purpose.BACKUP)
                    .setPageToken(token)
                    .build());
            add(page.getQueuesList(), page.getProblemsList(), one -> queue(one.getQueue()));
            return page.getNextPageToken();
        });
    }

    private void addGroups() {
        pages(token -> {
            var page = groups().listGroups(ListGroupsRequest.newBuilder()
                    .setOnlyTransactional(purpose == Purpose.TRANSACTIONS)
                    .setNewest(purpose != Purpose.BACKUP)
                    .setPageToken(token)
                    .build());
            add(page.getGroupsList(), page.getProblemsList(), this::group);
            return page.getNextPageToken();
        });
    }

    /// Adds the earlier positions in deleted topics that can be restored, since coordinators drop them at once.
    List<PackedReader> mergedWith(List<PackedReader> previous, MetadataImage image) {
        var restorable = new HashSet<Long>();
        RestoredTopics.deleted(image)
                .forEach(topic -> restorable.add(RestoredTopics.fingerprint(Uuids.bytes(topic.id()))));
        Stream.concat(image.topics().stream(), RestoredTopics.deleted(image).stream())
                .filter(RestoredTopics::isImporting)
                .forEach(topic -> restorable.add(RestoredTopics.sourceFingerprint(topic.id())));
        var merged = new TreeMap<>(found);
        for (var packed : previous) {
            var reader = packed.unpack();
            var now = found.get(title(reader));
            if (now == null && failure.isPresent()) {
                merged.put(title(reader), packed);
            } else if (!restorable.isEmpty()) {
                var next = now == null ? reader.toBuilder().clearPositions() : now.unpack().toBuilder();
                int before = next.getPositionsCount();
                var present = next.getPositionsList().stream()
                        .map(CheckpointPosition::getTopicId)
                        .collect(Collectors.toSet());
                reader.getPositionsList().stream()
                        .filter(one -> !present.contains(one.getTopicId())
                                && restorable.contains(RestoredTopics.fingerprint(one.getTopicId())))
                        .forEach(next::addPositions);
                if (next.getPositionsCount() > before) {
                    merged.put(title(reader), PackedReader.of(next.build()));
                }
            }
            // Such a group reads from the start. Without positions, its restore would follow its reset policy.
            if (givenWay.contains(title(reader))) {
                var partitions = packed.partitions()
                        .filter(id -> image.topic(id.topicId()).isPresent());
                merged.computeIfPresent(title(reader), (_, group) -> group.withStarts(partitions));
            }
        }
        // A member that has not committed yet would otherwise begin anew, perhaps at the end of the restored records.
        assigned.forEach((title, topics) -> merged.computeIfPresent(
                title,
                (_, packed) -> packed.withStarts(topics.stream()
                        .flatMap(topic -> topic.getPartitionsList().stream()
                                .flatMap(number -> Uuids.partition(topic.getTopicId(), number).stream()))
                        .filter(id -> image.topic(id.topicId()).isPresent()))));
        return List.copyOf(merged.values());
    }

    private void pages(UnaryOperator<String> page) {
        try {
            var token = "";
            do {
                token = page.apply(token);
            } while (!token.isEmpty());
        } catch (StatusRuntimeException e) {
            failed(Problems.fromThrowable(e));
        }
    }

    private <T> void add(List<T> listed, List<Problem> problems, Function<T, CheckpointReader> describe) {
        problems.forEach(this::failed);
        ServiceCalls.concurrently(
                listed,
                purpose == Purpose.BACKUP ? ServiceCalls.CONCURRENCY : ServiceCalls.DISTANT_CONCURRENCY,
                one -> {
                    try {
                        var reader = describe.apply(one);
                        found.put(title(reader), PackedReader.of(reader));
                    } catch (StatusRuntimeException e) {
                        failed(Problems.fromThrowable(e));
                    }
                    return one;
                });
    }

    private void failed(Problem problem) {
        if (problem.getCode() != Status.Code.NOT_FOUND.value()) {
            failure = Optional.of(problem.getMessage());
        }
    }

    private CheckpointReader group(GroupSummary group) {
        var name = group.getGroupId();
        var reader = CheckpointReader.newBuilder().setName(name);
        if (purpose == Purpose.BACKUP && group.getMembers() > 0) {
            assigned.put(title(reader.build()), assignment(name));
        }
        var request = FetchOffsetsRequest.newBuilder()
                .setGroupId(name)
                .setAnyGroupId(true)
                .setRequireStable(purpose == Purpose.SWITCH);
        var fetched = groups().fetchOffsets(request.build());
        if (fetched.getHasGivenWay()) {
            givenWay.add(title(reader.setHasGivenWay(true).build()));
        }
        for (var offset : fetched.getOffsetsList()) {
            reader.addPositionsBuilder()
                    .setTopicId(offset.getTopicId())
                    .setPartition(offset.getPartition())
                    .setOffset(offset.getNextOffset())
                    .setNote(offset.getNote());
        }
        return reader.build();
    }

    private List<TopicPartitions> assignment(String group) {
        var request = DescribeGroupRequest.newBuilder().setGroupId(group).setWithoutOffsets(true);
        try {
            return groups().describeGroup(request.build()).getMembersList().stream()
                    .flatMap(member -> member.getAssignedList().stream())
                    .toList();
        } catch (StatusRuntimeException e) {
            // The offsets must be saved even so, as for a group whose id only Kafka's clients may use.
            return List.of();
        }
    }

    private CheckpointReader queue(String name) {
        var queue = queues().describeQueue(DescribeQueueRequest.newBuilder()
                .setQueue(name)
                .setExport(true)
                .build());
        var reader = CheckpointReader.newBuilder()
                .setName(name)
                .setQueueSettings(queue.getSettings())
                .addAllQueueTopics(queue.getSummary().getTopicsList());
        if (purpose == Purpose.BACKUP && !queue.getSettings().getDeadTopic().isEmpty()) {
            var request = ChangeQueueRequest.newBuilder()
                    .setQueue(name)
                    .setRequestId(Uuids.bytes(UUID.randomUUID()))
                    .setReadConfigurers(true);
            var coordinators =
                    QueueCoordinatorServiceGrpc.newBlockingStub(services).withDeadline(deadline.get());
            reader.addAllQueueConfigurers(
                    coordinators.changeQueue(request.build()).getConfigurersList());
        }
        queue.getPartitionsList().forEach(partition -> add(partition, reader));
        return reader.build();
    }

    private void add(QueuePartition partition, CheckpointReader.Builder reader) {
        var position = reader.addPositionsBuilder()
                .setTopicId(partition.getTopicId())
                .setPartition(partition.getPartition())
                .setFirstOffset(partition.getFirstOffset())
                .setOffset(partition.getStartOffset());
        if (!partition.getProgress().isEmpty()) {
            position.setProgress(progress(partition));
        }
        if (purpose == Purpose.SWITCH
                && (position.getProgress().getPending()
                        || partition.getFigures().getPending() > 0)) {
            failure = Optional.of("a transaction that settles jobs of queue '" + reader.getName() + "' has not ended");
        }
        if (purpose != Purpose.BACKUP && partition.getOfDeadTopic()) {
            reader.setKickedJobs(reader.getKickedJobs() + unfinished(partition.getFigures()));
        } else if (purpose != Purpose.BACKUP && !position.hasProgress()) {
            long finished = partition.getNextOffset() - partition.getStartOffset() - partition.getOpenJobs();
            reader.setRepeatedJobs(reader.getRepeatedJobs() + Math.max(0, finished));
        }
    }

    private static QueueProgressRecord progress(QueuePartition partition) {
        try {
            return QueueProgressRecord.parseFrom(partition.getProgress());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static long unfinished(QueueFigures jobs) {
        return jobs.getReady() + jobs.getLeased() + jobs.getWaiting() + jobs.getDying();
    }

    private GroupsServiceGrpc.GroupsServiceBlockingStub groups() {
        return GroupsServiceGrpc.newBlockingStub(services).withDeadline(deadline.get());
    }

    private QueueServiceGrpc.QueueServiceBlockingStub queues() {
        return QueueServiceGrpc.newBlockingStub(services).withDeadline(deadline.get());
    }
}
