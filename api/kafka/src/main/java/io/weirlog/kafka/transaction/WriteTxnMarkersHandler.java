package io.weirlog.kafka.transaction;

import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.SafeText;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc.TransactionServiceBlockingStub;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets an operator abort a hanging transaction (KIP-664). The handler writes no marker itself: it calls
/// `AbortTransaction`, which checks with the coordinators and records the call in the audit trail.
public final class WriteTxnMarkersHandler
        extends BrokerHandler<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData> {
    private static final Logger LOG = LoggerFactory.getLogger(WriteTxnMarkersHandler.class);

    /// The time for all partitions of a request. It is shorter than the request timeouts of clients.
    private static final long ANSWER_SECONDS_MAX = 25;

    private static final int LINES_PER_MINUTE_MAX = 10;

    private final LogRateLimiter logLimiter = new LogRateLimiter(LINES_PER_MINUTE_MAX, Duration.ofMinutes(1));

    public WriteTxnMarkersHandler(ServedBroker broker) {
        super(broker, ApiKeys.WRITE_TXN_MARKERS, 1, 2, (data, _) -> new WriteTxnMarkersResponse(data));
        requires(Operation.ALTER);
    }

    @Override
    protected CompletableFuture<Reply> handle(WriteTxnMarkersRequestData request, RequestContext context) {
        var deadline = Deadline.after(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        var answer = new WriteTxnMarkersResponseData();
        for (var marker : request.markers()) {
            var result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
            answer.markers().add(result);
            for (var topic : marker.topics()) {
                var entry = new WritableTxnMarkerTopicResult().setName(topic.name());
                result.topics().add(entry);
                for (int number : topic.partitionIndexes()) {
                    var error = write(marker, topic.name(), number, context, deadline);
                    entry.partitions()
                            .add(new WritableTxnMarkerPartitionResult()
                                    .setPartitionIndex(number)
                                    .setErrorCode(error.code()));
                }
            }
        }
        return Reply.now(answer);
    }

    private Errors write(
            WritableTxnMarker marker, String topic, int number, RequestContext context, Deadline deadline) {
        try {
            if (marker.transactionResult()) {
                throw Errors.INVALID_REQUEST.exception("only its coordinator can commit a transaction");
            }
            var epoch = openEpoch(marker, topic, number, deadline);
            if (epoch.isPresent()) {
                abort(
                        TransactionServiceGrpc.newBlockingStub(broker.entries().servicesFor(context.client()))
                                .withDeadline(deadline),
                        AbortTransactionRequest.newBuilder()
                                .setTopic(topic)
                                .setPartition(number)
                                .setProducerId(marker.producerId()),
                        epoch.getAsInt());
            }
            return Errors.NONE;
        } catch (ApiException e) {
            // The response has no field for a message.
            logLimiter
                    .take(System.nanoTime())
                    .ifPresent(leftOut -> LOG.warn(
                            "a transaction marker of {} for {}-{} was refused: {}; {} more refusals were not logged",
                            context.client(),
                            SafeText.of(topic),
                            number,
                            SafeText.of(String.valueOf(e.getMessage())),
                            leftOut));
            return Errors.forException(e);
        }
    }

    /// Returns the epoch of the producer's open transaction. Refuses a marker with an older epoch, because it is meant
    /// for a transaction that has ended.
    private OptionalInt openEpoch(WritableTxnMarker marker, String topic, int number, Deadline deadline) {
        var id = partitions.find(topic, number).orElseThrow(Errors.UNKNOWN_TOPIC_OR_PARTITION::exception);
        if (!(partitions.view(id) instanceof PartitionView.Leading leading)) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception();
        }
        if (deadline.isExpired()) {
            throw Errors.REQUEST_TIMED_OUT.exception();
        }
        var entries = broker.entries();
        // A replaced leader could miss an open transaction, and report success.
        var producers = entries.partitions()
                .producers(id)
                .thenCompose(read ->
                        entries.reads().confirmLeader(id, leading.epoch()).thenApply(leads -> read.filter(_ -> leads)))
                .completeOnTimeout(
                        Optional.empty(), deadline.timeRemaining(TimeUnit.MILLISECONDS), TimeUnit.MILLISECONDS)
                .join()
                .orElseThrow(Errors.NOT_LEADER_OR_FOLLOWER::exception);
        for (var producer : producers) {
            if (producer.producerId() == marker.producerId()) {
                if (marker.producerEpoch() < producer.epoch()) {
                    throw Errors.INVALID_PRODUCER_EPOCH.exception(
                            "the producer has epoch " + producer.epoch() + ", not " + marker.producerEpoch());
                }
                return producer.transactionStart().isPresent() ? OptionalInt.of(producer.epoch()) : OptionalInt.empty();
            }
        }
        return OptionalInt.empty();
    }

    /// A transaction that its coordinator still has is aborted whole. After a marker in one partition, its producer
    /// could commit the rest. The epoch protects the next transaction of a producer that commits meanwhile.
    private static void abort(
            TransactionServiceBlockingStub service, AbortTransactionRequest.Builder inPartition, int epoch) {
        var refusal = ask(service, inPartition);
        // The refusal names the id only to a caller who may see it. A shortened id could be that of another producer.
        var id = refusal.filter(WriteTxnMarkersHandler::isInProgress)
                .map(problem -> problem.getMetadataMap().get("transactional_id"))
                .filter(name -> !name.endsWith("…"));
        if (id.isPresent()) {
            // The coordinator's transaction may have been a later one, which lacks this partition.
            refusal = ask(
                            service,
                            AbortTransactionRequest.newBuilder()
                                    .setTransactionalId(id.get())
                                    .setProducerEpoch(epoch))
                    .or(() -> ask(service, inPartition)
                            .filter(problem -> !isInProgress(problem)
                                    && problem.getReason() != ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN));
        }
        if (refusal.isPresent()) {
            throw KafkaErrors.of(refusal.get());
        }
    }

    private static boolean isInProgress(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_TRANSACTION_IN_PROGRESS;
    }

    private static Optional<Problem> ask(
            TransactionServiceBlockingStub service, AbortTransactionRequest.Builder request) {
        try {
            var _ = service.abortTransaction(request.build());
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            return Optional.of(Problems.fromThrowable(e));
        }
    }
}
