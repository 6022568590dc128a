package io.weirlog.server.grpc.admin;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.ReassignmentPlan;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.balance.EvacuationPlans;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.DescribeReplicasRequest;
import io.weirlog.v1.DescribeReplicasResponse;
import io.weirlog.v1.ListReassignmentsResponse;
import io.weirlog.v1.LocalReplica;
import io.weirlog.v1.PartitionReassignment;
import io.weirlog.v1.PartitionRef;
import io.weirlog.v1.PlanReassignmentRequest;
import io.weirlog.v1.PlanReassignmentResponse;
import io.weirlog.v1.PlannedMove;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.ResizeTopic;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Plans and lists partition reassignments, and describes this broker's replicas to show their progress.
final class Reassignments {
    private static final int REPLICAS_PER_REQUEST_MAX = 1_000;

    private final TopicLookup topics;
    private final ReplicaManager partitions;
    private final EvacuationPlans evacuations;

    Reassignments(TopicLookup topics, ReplicaManager partitions, EvacuationPlans evacuations) {
        this.topics = topics;
        this.partitions = partitions;
        this.evacuations = evacuations;
    }

    ListReassignmentsResponse list() {
        var image = topics.image();
        var answer = ListReassignmentsResponse.newBuilder().setMetadataIndex(image.index());
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.reassignment().isPresent()) {
                    answer.addReassignments(PartitionReassignment.newBuilder()
                            .setTopic(topic.name())
                            .setPartition(partition.partition())
                            .addAllReplicas(Brokers.numbers(partition.replicas()))
                            .addAllAddingReplicas(Brokers.numbers(partition.addingReplicas()))
                            .addAllRemovingReplicas(Brokers.numbers(partition.removingReplicas())));
                }
            }
        }
        return answer.build();
    }

    CompletableFuture<PlanReassignmentResponse> plan(PlanReassignmentRequest request) {
        var image = topics.image();
        return switch (request.getSubjectCase()) {
            case TOPIC -> {
                var spread = request.getTopic();
                var topic = image.topic(spread.getName())
                        .orElseThrow(() -> new ProblemException(ServerProblems.unknownTopic(spread.getName())));
                if (spread.getBrokerIdsList().stream().anyMatch(id -> id < 0)) {
                    throw ProblemException.invalid("`broker_ids` are not negative");
                }
                var brokers = spread.getBrokerIdsCount() > 0
                        ? spread.getBrokerIdsList().stream()
                                .distinct()
                                .map(BrokerId::new)
                                .toList()
                        : image.brokers().stream()
                                .filter(one -> !one.fenced() && !one.draining() && !one.isCordoned())
                                .map(BrokerImage::id)
                                .toList();
                var plan = ReassignmentPlan.spread(image.state(), topic, brokers);
                yield CompletableFuture.completedFuture(answer(plan, spread.getName(), image.index()));
            }
            case EVACUATED_BROKER_ID -> {
                var broker = Brokers.require(image, request.getEvacuatedBrokerId());
                // A silent broker must not use up the client's deadline.
                long surveyMillisMax = ServiceBuilder.waitMillis(Integer.MAX_VALUE) / 2;
                yield evacuations
                        .plan(image, broker.id(), surveyMillisMax)
                        .thenApply(plan -> answer(plan, "", image.index()));
            }
            case RESIZED_TOPIC -> CompletableFuture.completedFuture(resize(image, request.getResizedTopic()));
            case SUBJECT_NOT_SET ->
                throw ProblemException.invalid("name a `topic`, a `resized_topic` or an `evacuated_broker_id`");
        };
    }

    private static PlanReassignmentResponse resize(MetadataImage image, ResizeTopic request) {
        var name = request.getName();
        var topic = image.topic(name).orElseThrow(() -> new ProblemException(ServerProblems.unknownTopic(name)));
        if (InternalTopics.isInternal(name) && request.getReplicationFactor() < InternalTopicRules.REPLICAS) {
            throw ProblemException.invalid(
                    "the internal topic " + name + " keeps at least " + InternalTopicRules.REPLICAS + " replicas");
        }
        return answer(
                ReassignmentPlan.resize(image.state(), topic, request.getReplicationFactor()), name, image.index());
    }

    private static PlanReassignmentResponse answer(ReassignmentPlan plan, String topic, long index) {
        return switch (plan) {
            case ReassignmentPlan.Refused(var reason, var message) ->
                throw new ProblemException(Rejections.problem(new MetadataReply.Rejected(reason, message), topic));
            case ReassignmentPlan.Planned(var moves) -> {
                var answer = PlanReassignmentResponse.newBuilder().setMetadataIndex(index);
                moves.forEach(move -> answer.addMoves(PlannedMove.newBuilder()
                        .setTopic(move.topic())
                        .setPartition(move.partition().partition())
                        .setCurrent(replicas(move.current()))
                        .setTarget(replicas(move.target()))));
                yield answer.build();
            }
        };
    }

    private static Replicas replicas(List<BrokerId> brokers) {
        return Replicas.newBuilder().addAllBrokerIds(Brokers.numbers(brokers)).build();
    }

    DescribeReplicasResponse describeReplicas(DescribeReplicasRequest request) {
        if (request.getPartitionsCount() > REPLICAS_PER_REQUEST_MAX) {
            throw ProblemException.invalid("at most " + REPLICAS_PER_REQUEST_MAX + " `partitions` at once");
        }
        var answer =
                DescribeReplicasResponse.newBuilder().setBrokerId(topics.self().value());
        partitions.reassignmentBytesPerSecond().ifPresent(answer::setReassignmentBytesPerSecond);
        for (var partition : request.getPartitionsList()) {
            topics.image()
                    .topic(partition.getTopic())
                    .filter(_ -> partition.getPartition() >= 0)
                    .flatMap(topic -> partitions.view(new TopicPartition(topic.id(), partition.getPartition())))
                    .ifPresent(view -> describe(answer, partition, view));
        }
        return answer.build();
    }

    private static void describe(DescribeReplicasResponse.Builder answer, PartitionRef partition, PartitionView view) {
        if (view instanceof PartitionView.Open open) {
            answer.addReplicas(LocalReplica.newBuilder()
                    .setTopic(partition.getTopic())
                    .setPartition(partition.getPartition())
                    .setLeading(open instanceof PartitionView.Leading)
                    .setLogStartOffset(open.log().logStartOffset().value())
                    .setHighWatermark(open.highWatermark().value())
                    .setLogEndOffset(open.log().logEndOffset().value())
                    .setSizeBytes(open.log().sizeBytes()));
        }
    }
}
