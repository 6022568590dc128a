package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.explain.Explanation;
import io.weirlog.server.explain.Explanations;
import io.weirlog.server.explain.GroupCauses;
import io.weirlog.server.explain.PartitionCauses;
import io.weirlog.server.explain.QueueCauses;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.GroupFinding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.QueueFinding;
import io.weirlog.server.explain.finding.TransactionFinding;
import io.weirlog.server.group.GroupLags;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.grpc.group.GroupsApi;
import io.weirlog.server.grpc.queue.QueueApi;
import io.weirlog.server.grpc.transaction.TransactionApi;
import io.weirlog.server.health.ClusterStateCollector;
import io.weirlog.server.health.HoldChecks;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.FixedRights;
import io.weirlog.server.transaction.TransactionsTopic;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainResponse;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.Problem;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.TransactionState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/// Serves `weirlog.v1.ExplainService`. Collects state from brokers and coordinators and derives causes from it.
public final class ExplainApi {
    /// The maximum number of partitions that one explanation asks the brokers about.
    private static final int PARTITIONS_ASKED_MAX = 200;

    private final TopicLookup topics;
    private final ClusterStateCollector collector;
    private final CoordinatorAnswers coordinators;
    private final UserExplanations users;
    private final HoldChecks holds;

    public ExplainApi(
            ClusterStateCollector collector,
            GroupsApi groups,
            TransactionApi transactions,
            QueueApi queues,
            HoldChecks holds,
            FixedRights fixed) {
        this.users = new UserExplanations(fixed, collector.clock());
        this.topics = collector.topics();
        this.collector = collector;
        this.holds = holds;
        this.coordinators = new CoordinatorAnswers(groups, transactions, queues);
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(ExplainServiceGrpc.getServiceDescriptor())
                .async(ExplainServiceGrpc.getExplainMethod(), this::explain)
                .build();
    }

    private CompletableFuture<ExplainResponse> explain(ExplainRequest request) {
        var index = topics.image().index();
        var explanation = switch (request.getSubjectCase()) {
            case CLUSTER -> withHolds(cluster(), (_, _) -> true);
            case TOPIC -> withHolds(topic(request.getTopic()), (_, topic) -> topic.equals(request.getTopic()));
            case PARTITION -> partition(request.getPartition(), Explanations::partition);
            case APPEND -> partition(request.getAppend(), Explanations::append);
            case GROUP_ID -> group(request.getGroupId());
            case QUEUE -> withHolds(queue(request.getQueue()), (queue, _) -> queue.equals(request.getQueue()));
            case BROKER_ID -> broker(request.getBrokerId());
            case TRANSACTIONAL_ID -> transaction(request.getTransactionalId());
            case USER -> CompletableFuture.completedFuture(users.of(request.getUser(), topics.image()));
            case SUBJECT_NOT_SET -> throw ProblemException.invalid("the request names nothing to explain");
        };
        return explanation.thenApply(found -> ExplainTranslation.message(found, index));
    }

    private CompletableFuture<Explanation> withHolds(
            CompletableFuture<Explanation> explanation, BiPredicate<String, String> wanted) {
        return explanation.thenCombine(holds.find(wanted), Explanation::with);
    }

    /// Takes a snapshot of the partitions, including the transactional ids of their open transactions.
    private CompletableFuture<Snapshot> snapshot(Collection<TopicPartition> partitions) {
        return named(collector.take(partitions));
    }

    private CompletableFuture<Snapshot> named(CompletableFuture<Snapshot> taken) {
        var rights = CallRights.current();
        return taken.thenCompose(snapshot -> {
            var open = snapshot.answers().reports().stream()
                    .flatMap(report -> report.replicas().values().stream())
                    .anyMatch(replica -> replica.open().isPresent());
            return open
                    ? coordinators.openTransactions(rights).thenApply(snapshot::withTransactions)
                    : CompletableFuture.completedFuture(snapshot);
        });
    }

    private CompletableFuture<Explanation> cluster() {
        var troubled = PartitionCauses.inTrouble(topics.image());
        var asked = first(troubled);
        var taken = collector.takeWithNodes(asked);
        return named(taken)
                .thenCombine(
                        coordinators.laggingGroups(taken),
                        (snapshot, groups) -> Explanations.cluster(
                                snapshot,
                                asked,
                                troubled.size() - asked.size() + groups.leftOut(),
                                groups.described(),
                                collector.clock().instant()));
    }

    private static List<TopicPartition> first(List<TopicPartition> partitions) {
        return partitions.subList(0, Math.min(PARTITIONS_ASKED_MAX, partitions.size()));
    }

    private CompletableFuture<Explanation> topic(String name) {
        var topic = topics.require(name, ByteString.EMPTY, OptionalInt.empty());
        var troubled = PartitionCauses.inTrouble(topic);
        // Partitions that look healthy in the metadata may still block readers or have a failed disk.
        var asked = first(
                Stream.concat(troubled.stream(), partitions(topic)).distinct().toList());
        return snapshot(asked)
                .thenApply(snapshot -> Explanations.topic(
                        snapshot,
                        topic,
                        asked,
                        Math.max(0, troubled.size() - asked.size()),
                        collector.clock().instant()));
    }

    private static Stream<TopicPartition> partitions(TopicImage topic) {
        return topic.partitions().stream().map(partition -> new TopicPartition(topic.id(), partition.partition()));
    }

    private CompletableFuture<Explanation> partition(
            PartitionSubject subject, BiFunction<Snapshot, TopicPartition, Explanation> explanation) {
        var topic = topics.require(subject.getTopic(), ByteString.EMPTY, OptionalInt.of(subject.getPartition()));
        var id = new TopicPartition(topic.id(), subject.getPartition());
        return snapshot(List.of(id))
                .thenApply(snapshot -> explanation.apply(snapshot, id))
                .thenApply(forCaller());
    }

    /// Other clients are named only to callers who may list them.
    private static Function<Explanation, Explanation> forCaller() {
        var rights = CallRights.current();
        var seesClients = rights.sees(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
        return found -> seesClients ? found : found.withoutClients(rights::isUser);
    }

    private CompletableFuture<Explanation> broker(int number) {
        var image = topics.image();
        var broker = Brokers.require(image, number).id();
        var check = image.canStop(broker);
        var concerned = Stream.concat(
                        Stream.concat(check.unavailable().stream(), check.underMinInSync().stream()),
                        PartitionCauses.lacking(image, broker))
                .distinct()
                .toList();
        var looked = first(concerned);
        return snapshot(looked)
                .thenApply(snapshot -> Explanations.broker(
                        snapshot,
                        broker,
                        looked,
                        concerned.size() - looked.size(),
                        collector.clock().instant()));
    }

    private CompletableFuture<Explanation> group(String id) {
        var home = OffsetsTopic.in(topics.image()).map(topic -> OffsetsTopic.partitionOf(new GroupId(id), topic));
        return coordinated(
                        coordinators.group(id),
                        group -> described(GroupLags.withoutClosedTopics(group, topics.image())),
                        problem -> silent(new GroupFinding.NoCoordinator(id, problem.getMessage()), home))
                .thenApply(forCaller());
    }

    private CompletableFuture<Explanation> described(DescribeGroupResponse group) {
        var unanswered = unanswered(group);
        return unanswered.isEmpty() && !GroupCauses.isBehind(group)
                ? CompletableFuture.completedFuture(
                        Explanations.group(group, collector.clock().instant()))
                : collector
                        .take(unanswered)
                        .thenApply(snapshot -> Explanations.group(
                                group, snapshot, unanswered, collector.clock().instant()));
    }

    private CompletableFuture<Explanation> queue(String name) {
        var home = QueuesTopic.in(topics.image()).map(topic -> CoordinatorTopic.partitionOf(name, topic));
        return coordinated(
                coordinators.queue(name),
                queue -> blocking(first(queue.getPartitionsList().stream()
                                .filter(QueuePartition::hasProblem)
                                .flatMap(one -> partition(one.getTopic(), one.getPartition()).stream())
                                .toList()))
                        .thenApply(blocking -> QueueCauses.explain(
                                queue,
                                blocking,
                                topics.image(),
                                collector.clock().instant())),
                problem -> silent(new QueueFinding.NoCoordinator(name, problem.getMessage()), home));
    }

    private CompletableFuture<Explanation> transaction(String id) {
        var home = TransactionsTopic.in(topics.image()).map(topic -> CoordinatorTopic.partitionOf(id, topic));
        return coordinated(
                coordinators.transaction(id),
                transaction -> blocking(partitions(transaction))
                        .thenApply(blocking -> Explanations.transaction(transaction, blocking)),
                problem -> silent(new TransactionFinding.NoCoordinator(id, problem.getMessage()), home));
    }

    /// @param told continues with the coordinator's response
    /// @param silent continues if no coordinator answered
    private static <R> CompletableFuture<Explanation> coordinated(
            CompletableFuture<R> asked,
            Function<R, CompletableFuture<Explanation>> told,
            Function<Problem, CompletableFuture<Explanation>> silent) {
        return asked.handle((_, failure) -> Optional.ofNullable(failure).map(CoordinatorAnswers::problem))
                .thenCompose(problem -> {
                    if (problem.isEmpty()) {
                        return asked.thenCompose(told);
                    }
                    return CoordinatorAnswers.isFinal(problem.get())
                            ? ProblemException.failed(problem.get())
                            : silent.apply(problem.get());
                });
    }

    /// @param home the coordinator's partition; empty if its topic does not exist yet
    private CompletableFuture<Explanation> silent(Finding finding, Optional<TopicPartition> home) {
        return blocking(home.stream().toList()).thenApply(blocking -> Explanations.noCoordinator(finding, blocking));
    }

    /// Returns the findings that block these partitions. The list is usually empty, and then no broker is asked.
    private CompletableFuture<List<PartitionFinding>> blocking(List<TopicPartition> partitions) {
        return partitions.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : collector.take(partitions).thenApply(snapshot -> Explanations.blocking(snapshot, partitions));
    }

    /// Returns the group's partitions whose leaders reported no high watermark.
    private List<TopicPartition> unanswered(DescribeGroupResponse group) {
        return first(group.getOffsetsList().stream()
                .filter(offset -> !offset.hasHighWatermark())
                .flatMap(offset -> partition(offset.getTopic(), offset.getPartition()).stream())
                .toList());
    }

    /// Returns the partitions that may keep the transaction from ending. During a commit or abort that includes
    /// healthy-looking ones, because their leader may hang.
    private List<TopicPartition> partitions(DescribeTransactionResponse transaction) {
        var state = transaction.getSummary().getState();
        var ends = state == TransactionState.TRANSACTION_STATE_COMMITTING
                || state == TransactionState.TRANSACTION_STATE_ABORTING;
        return first(transaction.getPartitionsList().stream()
                .flatMap(topic -> topic.getPartitionsList().stream()
                        .flatMap(partition -> partition(topic.getTopic(), partition).stream()))
                .filter(id -> topics.image()
                        .partition(id)
                        .filter(partition ->
                                ends || partition.leader().isEmpty() || PartitionCauses.isUnderReplicated(partition))
                        .isPresent())
                .toList());
    }

    private Optional<TopicPartition> partition(String topic, int partition) {
        return topics.image().topic(topic).map(found -> new TopicPartition(found.id(), partition));
    }
}
