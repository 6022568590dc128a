package io.weirlog.server.transaction;

import io.grpc.MethodDescriptor;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.internal.v1.FindOpenTransactionRequest;
import io.weirlog.internal.v1.FindOpenTransactionResponse;
import io.weirlog.internal.v1.ReleaseProducerRequest;
import io.weirlog.internal.v1.ReleaseProducerResponse;
import io.weirlog.internal.v1.TransactionCoordinatorServiceGrpc;
import io.weirlog.log.ProducerTable;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.LeadershipCheck;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Routes the requests of [LostMarkers] to the responsible broker, and serves those addressed to this broker.
public final class LostMarkerCalls implements LostMarkers.Calls {
    private static final long WAIT_MILLIS_MAX = 2_000;

    private final TopicLookup topics;
    private final ReplicaManager partitions;
    private final LeadershipCheck leading;
    private final Coordinators<TransactionRequest, TransactionReply> coordinators;
    private final Relay relay;

    public LostMarkerCalls(
            TopicLookup topics,
            ReplicaManager partitions,
            Coordinators<TransactionRequest, TransactionReply> coordinators,
            Relay relay) {
        this.topics = topics;
        this.partitions = partitions;
        this.leading = new LeadershipCheck(partitions);
        this.coordinators = coordinators;
        this.relay = relay;
    }

    @Override
    public CompletableFuture<FindOpenTransactionResponse> find(TopicPartition partition, long producerId) {
        var request = FindOpenTransactionRequest.newBuilder()
                .setPartition(TransactionMessages.partition(partition))
                .setProducerId(producerId)
                .build();
        return ask(
                partition, TransactionCoordinatorServiceGrpc.getFindOpenTransactionMethod(), request, this::findHere);
    }

    @Override
    public CompletableFuture<ReleaseProducerResponse> release(
            TopicPartition coordinator, TransactionRequest.Release release) {
        var request = ReleaseProducerRequest.newBuilder()
                .setCoordinator(TransactionMessages.partition(coordinator))
                .setProducer(TransactionMessages.producer(release.producer()))
                .setPartition(TransactionMessages.partition(release.partition()))
                .setFences(release.fences())
                .build();
        return ask(
                coordinator, TransactionCoordinatorServiceGrpc.getReleaseProducerMethod(), request, this::releaseHere);
    }

    <Q, R> CompletableFuture<R> ask(
            TopicPartition partition, MethodDescriptor<Q, R> rpc, Q request, Function<Q, CompletableFuture<R>> here) {
        Optional<BrokerId> leader = topics.image().partition(partition).flatMap(PartitionImage::leader);
        if (leader.isEmpty()) {
            return ProblemException.failed(noLeader(partition));
        }
        return leader.get().equals(topics.self())
                ? here.apply(request)
                : relay.askLeader(
                        RelayedRpc.TRANSACTIONS,
                        leader.get(),
                        () -> topics.isLedBy(leader.get(), partition),
                        rpc,
                        request,
                        WAIT_MILLIS_MAX);
    }

    public CompletableFuture<FindOpenTransactionResponse> findHere(FindOpenTransactionRequest request) {
        var partition = TransactionMessages.partition(request.getPartition());
        if (partition.isEmpty()) {
            return ProblemException.failed(ServerProblems.invalidRequest("an invalid partition"));
        }
        return producers(partition.get())
                .completeOnTimeout(Optional.empty(), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenCompose(producers -> producers.isPresent()
                        ? CompletableFuture.completedFuture(open(producers.get(), request.getProducerId()))
                        : ProblemException.failed(noLeader(partition.get())));
    }

    /// Returns the partition's producers, or empty unless this broker's leadership is confirmed. A deposed leader would
    /// miss an open transaction, or show one that has ended and get its producer fenced.
    public CompletableFuture<Optional<List<ProducerTable.Entry>>> producers(TopicPartition partition) {
        var view = partitions.view(partition).orElseGet(PartitionView.Opening::new);
        if (!(view instanceof PartitionView.Leading led)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return partitions
                .producers(partition)
                .thenCompose(read -> leading.in(partition, led.epoch()).thenApply(leads -> read.filter(_ -> leads)));
    }

    private static FindOpenTransactionResponse open(List<ProducerTable.Entry> producers, long producerId) {
        var response = FindOpenTransactionResponse.newBuilder();
        producers.stream().filter(one -> one.producerId() == producerId).forEach(one -> {
            one.transactionStart().ifPresent(response::setStartOffset);
            response.setProducerEpoch(one.epoch())
                    .setLastTransactionNumber(one.coordinatorEpoch().orElse(0));
        });
        return response.build();
    }

    public CompletableFuture<ReleaseProducerResponse> releaseHere(ReleaseProducerRequest request) {
        var coordinator = TransactionMessages.partition(request.getCoordinator());
        var producer = TransactionMessages.producer(request.getProducer());
        var partition = TransactionMessages.partition(request.getPartition());
        if (coordinator.isEmpty() || producer.isEmpty() || partition.isEmpty()) {
            return ProblemException.failed(ServerProblems.invalidRequest("an invalid producer or partition"));
        }
        return coordinators
                .ask(
                        coordinator.get(),
                        new TransactionRequest.Release(producer.get(), partition.get(), request.getFences()))
                .completeOnTimeout(new Answer.NotCoordinator<>(), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenCompose(answer -> switch (answer) {
                    case Answer.Given<TransactionReply>(var reply) -> released(reply);
                    case Answer.NotCoordinator<TransactionReply>() ->
                        ProblemException.failed(noLeader(coordinator.get()));
                });
    }

    private static CompletableFuture<ReleaseProducerResponse> released(TransactionReply reply) {
        if (reply instanceof TransactionReply.Refused refusal) {
            return ProblemException.failed(TransactionProblems.problem(refusal, ""));
        }
        var response = ReleaseProducerResponse.newBuilder();
        if (reply instanceof TransactionReply.Held(var id, var isDecided)) {
            response.setHeldBy(id.value()).setDecided(isDecided);
        } else if (!(reply instanceof TransactionReply.Done)) {
            throw new IllegalStateException("an answer to another request: " + reply);
        }
        return CompletableFuture.completedFuture(response.build());
    }

    private Problem noLeader(TopicPartition partition) {
        var topic = topics.image().topic(partition.topicId()).map(found -> found.name());
        return ServerProblems.opening(topic.orElse(""), partition.partition());
    }
}
