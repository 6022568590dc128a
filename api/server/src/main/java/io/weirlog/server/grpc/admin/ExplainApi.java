package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.explain.Explanation;
import io.weirlog.server.explain.Explanations;
import io.weirlog.server.explain.Finding;
import io.weirlog.server.explain.GroupFinding;
import io.weirlog.server.explain.PartitionCauses;
import io.weirlog.server.explain.PartitionFinding;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.explain.TransactionFinding;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.grpc.auth.CallRights;
import io.weirlog.server.grpc.group.GroupsApi;
import io.weirlog.server.grpc.transaction.TransactionApi;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.security.FixedRights;
import io.weirlog.server.transaction.TransactionsTopic;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.ExplainAccessRequest;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainResponse;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionState;
import io.weirlog.v1.UserSubject;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/// `weirlog.v1.ExplainService`: asks those who know, and has the causes found in what they say.
public final class ExplainApi extends ExplainServiceGrpc.ExplainServiceImplBase {
    /// Partitions in trouble that their brokers are asked about.
    private static final int PARTITIONS_ASKED_MAX = 200;

    private final TopicLookup topics;
    private final Snapshots snapshots;
    private final CoordinatorAnswers coordinators;
    private final FixedRights fixed;

    public ExplainApi(Snapshots snapshots, GroupsApi groups, TransactionApi transactions, FixedRights fixed) {
        this.fixed = fixed;
        this.topics = snapshots.topics();
        this.snapshots = snapshots;
        this.coordinators = new CoordinatorAnswers(groups, transactions);
    }

    @Override
    public void explain(ExplainRequest request, StreamObserver<ExplainResponse> response) {
        switch (request.getSubjectCase()) {
            case CLUSTER -> cluster(response);
            case TOPIC -> topic(request.getTopic(), response);
            case PARTITION -> partition(request.getPartition(), response, Explanations::partition);
            case APPEND -> partition(request.getAppend(), response, Explanations::append);
            case GROUP_ID -> group(request.getGroupId(), response);
            case BROKER_ID -> broker(request.getBrokerId(), response);
            case TRANSACTIONAL_ID -> transaction(request.getTransactionalId(), response);
            case USER -> user(request.getUser(), response);
            case SUBJECT_NOT_SET ->
                MetadataRequests.fail(response, ServerProblems.invalidRequest("say what is to be explained"));
        }
    }

    private void tell(CompletableFuture<Explanation> explanation, StreamObserver<ExplainResponse> response) {
        var index = topics.image().index();
        MetadataRequests.answerWhen(
                explanation,
                response,
                found -> MetadataRequests.answer(response, ExplainTranslation.message(found, index)));
    }

    /// With the names of the producers whose transactions are open there.
    private CompletableFuture<Snapshot> snapshot(Collection<TopicPartition> partitions) {
        return named(snapshots.take(partitions));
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

    private void cluster(StreamObserver<ExplainResponse> response) {
        var troubled = PartitionCauses.inTrouble(topics.image());
        var asked = first(troubled);
        tell(
                named(snapshots.takeWithVersions(asked))
                        .thenApply(snapshot ->
                                Explanations.cluster(snapshot, asked, troubled.size() - asked.size(), Instant.now())),
                response);
    }

    private static List<TopicPartition> first(List<TopicPartition> partitions) {
        return partitions.subList(0, Math.min(PARTITIONS_ASKED_MAX, partitions.size()));
    }

    private void topic(String name, StreamObserver<ExplainResponse> response) {
        switch (topics.find(name, ByteString.EMPTY, OptionalInt.empty())) {
            case TopicLookup.Found.Nothing(var problem) -> MetadataRequests.fail(response, problem);
            case TopicLookup.Found.Topic(var topic) -> {
                var troubled = PartitionCauses.inTrouble(topic);
                // Those that the metadata show to be well may hold readers back, or have a failed disk.
                var asked = first(Stream.concat(troubled.stream(), partitions(topic))
                        .distinct()
                        .toList());
                tell(
                        snapshot(asked)
                                .thenApply(snapshot -> Explanations.topic(
                                        snapshot,
                                        topic,
                                        asked,
                                        Math.max(0, troubled.size() - asked.size()),
                                        Instant.now())),
                        response);
            }
        }
    }

    private static Stream<TopicPartition> partitions(TopicImage topic) {
        return topic.partitions().stream().map(partition -> new TopicPartition(topic.id(), partition.partition()));
    }

    private void partition(
            PartitionSubject subject,
            StreamObserver<ExplainResponse> response,
            BiFunction<Snapshot, TopicPartition, Explanation> explanation) {
        switch (topics.find(subject.getTopic(), ByteString.EMPTY, OptionalInt.of(subject.getPartition()))) {
            case TopicLookup.Found.Nothing(var problem) -> MetadataRequests.fail(response, problem);
            case TopicLookup.Found.Topic(var topic) -> {
                var id = new TopicPartition(topic.id(), subject.getPartition());
                // Who clients are is told to those who may ask for the list of them.
                var seesClients = CallRights.current().sees(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
                tell(
                        snapshot(List.of(id))
                                .thenApply(snapshot -> explanation.apply(snapshot, id))
                                .thenApply(found -> seesClients ? found : found.withoutClients()),
                        response);
            }
        }
    }

    private void broker(int number, StreamObserver<ExplainResponse> response) {
        var image = topics.image();
        if (number < 0 || image.broker(new BrokerId(number)).isEmpty()) {
            MetadataRequests.fail(response, ServerProblems.unknownBroker(number));
            return;
        }
        var broker = new BrokerId(number);
        var check = image.canStop(broker);
        var concerned = Stream.concat(
                        Stream.concat(check.unavailable().stream(), check.underMinInSync().stream()),
                        PartitionCauses.lacking(image, broker))
                .distinct()
                .toList();
        var looked = first(concerned);
        tell(
                snapshot(looked)
                        .thenApply(snapshot -> Explanations.broker(
                                snapshot, broker, looked, concerned.size() - looked.size(), Instant.now())),
                response);
    }

    private void group(String id, StreamObserver<ExplainResponse> response) {
        var home = OffsetsTopic.in(topics.image()).map(topic -> OffsetsTopic.partitionOf(new GroupId(id), topic));
        coordinated(
                coordinators.group(id),
                group -> blocking(unanswered(group))
                        .thenApply(blocking -> Explanations.group(group, blocking, Instant.now())),
                problem -> silent(new GroupFinding.NoCoordinator(id, problem.getMessage()), home),
                response);
    }

    private void transaction(String id, StreamObserver<ExplainResponse> response) {
        var home = TransactionsTopic.in(topics.image()).map(topic -> TransactionsTopic.partitionOf(id, topic));
        coordinated(
                coordinators.transaction(id),
                transaction -> blocking(partitions(transaction))
                        .thenApply(blocking -> Explanations.transaction(transaction, blocking)),
                problem -> silent(new TransactionFinding.NoCoordinator(id, problem.getMessage()), home),
                response);
    }

    /// @param told goes on with what the coordinator said
    /// @param silent goes on if there is no coordinator that could answer
    private <R> void coordinated(
            CompletableFuture<CoordinatorAnswers.Answer<R>> asked,
            Function<R, CompletableFuture<Explanation>> told,
            Function<Problem, CompletableFuture<Explanation>> silent,
            StreamObserver<ExplainResponse> response) {
        MetadataRequests.answerWhen(asked, response, answer -> {
            switch (answer) {
                case CoordinatorAnswers.Answer.Told<R>(var message) -> tell(told.apply(message), response);
                case CoordinatorAnswers.Answer.Refused<R>(var problem) -> {
                    if (CoordinatorAnswers.isFinal(problem)) {
                        MetadataRequests.fail(response, problem);
                    } else {
                        tell(silent.apply(problem), response);
                    }
                }
            }
        });
    }

    /// @param home whose leader should have answered; empty: there is no such topic yet
    private CompletableFuture<Explanation> silent(Finding finding, Optional<TopicPartition> home) {
        return blocking(home.stream().toList()).thenApply(blocking -> Explanations.noCoordinator(finding, blocking));
    }

    /// Most of the time there is nobody to ask.
    private CompletableFuture<List<PartitionFinding>> blocking(List<TopicPartition> partitions) {
        return partitions.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : snapshots.take(partitions).thenApply(snapshot -> Explanations.blocking(snapshot, partitions));
    }

    /// Partitions whose leaders did not say where they end.
    private List<TopicPartition> unanswered(DescribeGroupResponse group) {
        return first(group.getOffsetsList().stream()
                .filter(offset -> !offset.hasHighWatermark())
                .flatMap(offset -> partition(offset.getTopic(), offset.getPartition()).stream())
                .toList());
    }

    /// Those without which the transaction does not end. While it ends, a leader may hang that looks well.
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

    private void user(UserSubject user, StreamObserver<ExplainResponse> response) {
        var image = topics.image();
        if (user.getOperation() == AclOperation.ACL_OPERATION_UNSPECIFIED
                && !user.getResource().isEmpty()) {
            MetadataRequests.fail(
                    response,
                    ServerProblems.invalidRequest("`resource` without `operation`: say what the user wants to do"));
            return;
        }
        Explanation found;
        try {
            found = user.getOperation() == AclOperation.ACL_OPERATION_UNSPECIFIED
                    ? Explanations.user(
                            image.access(), user.getPrincipal(), fixed.isSuper(user.getPrincipal()), Instant.now())
                    : access(user, image);
        } catch (IllegalArgumentException e) {
            MetadataRequests.fail(response, ServerProblems.invalidRequest(String.valueOf(e.getMessage())));
            return;
        }
        MetadataRequests.answer(response, ExplainTranslation.message(found, image.index()));
    }

    /// @throws IllegalArgumentException if nobody could ask that of a broker
    private Explanation access(UserSubject user, MetadataImage image) {
        var asked = ExplainAccessRequest.newBuilder()
                .setPrincipal(user.getPrincipal())
                .setHost(user.getHost())
                .setOperation(user.getOperation())
                .setResourceType(user.getResourceType())
                .setResource(user.getResource())
                .build();
        var explained = AccessLists.explained(image, asked);
        return Explanations.access(
                image.access(), user.getPrincipal(), explained, AccessLists.verdict(fixed, asked), Instant.now());
    }
}
