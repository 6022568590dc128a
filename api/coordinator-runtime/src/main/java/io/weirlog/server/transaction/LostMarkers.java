package io.weirlog.server.transaction;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.internal.v1.FindOpenTransactionResponse;
import io.weirlog.internal.v1.ReleaseProducerResponse;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.record.TransactionMarker;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Aborts a transaction that is open in a partition although no coordinator has it, as after an unclean
/// election that lost its marker (KIP-664).
///
/// 1. The leader says which transaction the producer has open, and in which epoch.
/// 2. Every coordinator confirms that it has no such transaction: a producer id does not name its coordinator.
/// 3. The leader confirms that it is still open. A healthy transaction may have ended between 1 and 2.
/// 4. The coordinators confirm again, and end that epoch if an id still has it. Otherwise a client that keeps
///    its epoch could add its next transaction to the open one, lose these records to the marker, and commit
///    the rest.
/// 5. The leader confirms once more. Such a client may have committed the records between 3 and 4.
/// 6. The leader writes an abort marker with the next epoch, and the number of the producer's last marker.
/// 7. The leader confirms that the producer's last marker still has that number. Any other marker has a higher
///    one, and may have committed the records between 5 and 6: the leader then answers 6 without writing.
///
/// From step 4 on, the producer's transactions have at least the marker's epoch, and higher numbers. So the
/// marker ends none of them however late it comes, and refuses none of their batches and markers (P5).
public final class LostMarkers {
    private final TopicLookup topics;
    private final Calls calls;
    private final MarkerLeaders leaders;
    private final Executor executor;

    /// The requests to this or other brokers. Each is sent once, and fails with a [ProblemException].
    public interface Calls {
        CompletableFuture<FindOpenTransactionResponse> find(TopicPartition partition, long producerId);

        /// @param coordinator a partition of `__transactions`
        CompletableFuture<ReleaseProducerResponse> release(
                TopicPartition coordinator, TransactionRequest.Release release);
    }

    /// @param executor runs blocking tasks
    public LostMarkers(TopicLookup topics, Calls calls, MarkerLeaders leaders, Executor executor) {
        this.topics = topics;
        this.calls = calls;
        this.leaders = leaders;
        this.executor = executor;
    }

    /// Completes once the marker is committed. Fails with a [ProblemException].
    ///
    /// @param rights the caller's rights; errors name only the transactional ids that it may see
    public CompletableFuture<Void> abort(AbortTransactionRequest request, CallRights rights) {
        if (!request.getTransactionalId().isEmpty() || !request.hasPartition() || !request.hasProducerId()) {
            return ProblemException.failed(ServerProblems.invalidRequest(
                    "give either `transactional_id`, or `topic`, `partition` and `producer_id`"));
        }
        if (request.hasProducerEpoch()) {
            return ProblemException.failed(
                    ServerProblems.invalidRequest("`producer_epoch` needs a `transactional_id`"));
        }
        if (request.getPartition() < 0 || request.getProducerId() < 0) {
            return ProblemException.failed(
                    ServerProblems.invalidRequest("`partition` and `producer_id` must not be negative: "
                            + request.getPartition() + " and " + request.getProducerId()));
        }
        var named = new TopicLookup.Named(request.getTopic(), ByteString.EMPTY, OptionalInt.of(request.getPartition()));
        return topics.onceKnown(List.of(named)).thenCompose(_ -> switch (topics.find(
                named.topic(), named.topicId(), named.partition())) {
            case TopicLookup.Found.Nothing(var problem) -> ProblemException.failed(problem);
            case TopicLookup.Found.Topic(var topic) ->
                new Abort(request, new TopicPartition(topic.id(), request.getPartition()), rights).run();
        });
    }

    private static CompletableFuture<Void> unless(Optional<Problem> problem) {
        return problem.isPresent() ? ProblemException.failed(problem.get()) : CompletableFuture.completedFuture(null);
    }

    private final class Abort {
        private final String topic;
        private final TopicPartition partition;
        private final long producerId;
        private final CallRights rights;

        Abort(AbortTransactionRequest request, TopicPartition partition, CallRights rights) {
            this.topic = request.getTopic();
            this.partition = partition;
            this.producerId = request.getProducerId();
            this.rights = rights;
        }

        CompletableFuture<Void> run() {
            return calls.find(partition, producerId).thenComposeAsync(this::end, executor);
        }

        private CompletableFuture<Void> end(FindOpenTransactionResponse open) {
            if (!open.hasStartOffset()) {
                return ProblemException.failed(notOpen());
            }
            if (open.getProducerEpoch() < 0 || open.getProducerEpoch() > Producer.EPOCH_MAX) {
                return ProblemException.failed(
                        ServerProblems.internal("the transaction has an epoch that no coordinator issues"));
            }
            var producer = new Producer(producerId, (short) open.getProducerEpoch());
            var marker = new TransactionMarker(
                    producerId,
                    (short) (producer.epoch() + 1),
                    TransactionMarker.Outcome.ABORT,
                    open.getLastTransactionNumber());
            return release(producer, false)
                    .thenComposeAsync(_ -> confirm(open), executor)
                    .thenComposeAsync(_ -> release(producer, true), executor)
                    .thenComposeAsync(_ -> confirm(open), executor)
                    .thenComposeAsync(_ -> write(marker), executor)
                    .thenComposeAsync(_ -> confirmAborted(open), executor);
        }

        /// Fails if another marker was written, even just after the abort: the leader does not report their order.
        private CompletableFuture<Void> confirmAborted(FindOpenTransactionResponse open) {
            return calls.find(partition, producerId)
                    .thenCompose(now -> now.getLastTransactionNumber() == open.getLastTransactionNumber()
                            ? CompletableFuture.<Void>completedFuture(null)
                            : ProblemException.failed(
                                    TransactionProblems.endedMeanwhile(topic, partition.partition(), producerId)));
        }

        /// Fails unless the same transaction is still open.
        private CompletableFuture<Void> confirm(FindOpenTransactionResponse open) {
            return calls.find(partition, producerId)
                    .thenCompose(now -> unless(now.equals(open) ? Optional.empty() : Optional.of(notOpen())));
        }

        private Problem notOpen() {
            return TransactionProblems.notOpenIn(topic, partition.partition(), producerId);
        }

        /// Fails unless every coordinator agrees.
        private CompletableFuture<Void> release(Producer producer, boolean fences) {
            var own = TransactionsTopic.in(topics.image());
            if (own.isEmpty()) {
                return ProblemException.failed(TransactionProblems.unasked("this broker does not know the topic yet"));
            }
            var release = new TransactionRequest.Release(producer, partition, fences);
            var asked = own.get().partitions().stream()
                    .map(one -> calls.release(new TopicPartition(own.get().id(), one.partition()), release)
                            .thenApply(this::objection)
                            .exceptionally(failure -> Optional.of(TransactionProblems.unasked(
                                    Relay.problem(topics.self(), failure).getMessage()))))
                    .toList();
            return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                    .thenCompose(_ -> unless(
                            asked.stream().flatMap(one -> one.join().stream()).findFirst()));
        }

        private Optional<Problem> objection(ReleaseProducerResponse response) {
            if (response.getHeldBy().isEmpty()) {
                return Optional.empty();
            }
            var id = Optional.of(response.getHeldBy()).filter(name -> rights.sees(ResourceType.TRANSACTIONAL_ID, name));
            return Optional.of(TransactionProblems.inProgress(producerId, id, response.getDecided()));
        }

        private CompletableFuture<Void> write(TransactionMarker marker) {
            return switch (leaders.place(partition)) {
                case MarkerLeaders.Place.Gone _, MarkerLeaders.Place.Trash _ ->
                    ProblemException.failed(ServerProblems.unknownTopic(topic));
                case MarkerLeaders.Place.Nowhere() ->
                    ProblemException.failed(ServerProblems.opening(topic, partition.partition()));
                case MarkerLeaders.Place.At(var leader) ->
                    leaders.write(leader, List.of(new PartitionMarker(partition, marker, true)))
                            .thenCompose(written -> written.equals(List.of(true))
                                    ? CompletableFuture.<Void>completedFuture(null)
                                    : ProblemException.failed(
                                            TransactionProblems.markerUnconfirmed(topic, partition.partition())));
            };
        }
    }
}
