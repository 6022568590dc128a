package io.weirlog.kafka.transaction;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.partition.TopicLookup;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/// What transactional producers ask of their coordinator. Older ones keep their epoch over many transactions and name
/// each partition beforehand; from KIP-890's second version on the epoch rises with each, and partitions join by the
/// first batch.
public final class TransactionRequests {
    private static final int END_RAISES_EPOCH_SINCE = 5;
    /// How long a request waits for the markers of the transaction before it. Then the client asks again.
    private static final int END_MILLIS_MAX = 1_000;

    private final TopicLookup topics;
    private final PartitionLookup partitions;
    private final TransactionCalls calls;

    TransactionRequests(TopicLookup topics, PartitionLookup partitions, TransactionCalls calls) {
        this.topics = topics;
        this.partitions = partitions;
        this.calls = calls;
    }

    private static Producer producer(long id, short epoch) {
        if (id < 0 || epoch < 0) {
            throw Errors.INVALID_PRODUCER_ID_MAPPING.exception("a producer without an id");
        }
        return new Producer(id, epoch);
    }

    /// Of a request with a transactional id.
    CompletableFuture<Reply> init(InitProducerIdRequestData request, RequestContext context) {
        var owner = request.producerId() < 0
                ? Optional.<Producer>empty()
                : Optional.of(producer(request.producerId(), request.producerEpoch()));
        var init = new TransactionRequest.Init(
                new TransactionalId(request.transactionalId()),
                request.transactionTimeoutMs(),
                owner,
                // The same for each time that it is sent.
                owner.map(known -> new UUID(known.id(), known.epoch())),
                END_MILLIS_MAX,
                context.client().principalName());
        var words = new TransactionErrors.Words(context.version() >= 4, false);
        return calls.ask(request.transactionalId(), init, words).thenApply(reply -> {
            var producer = ((TransactionReply.Initialized) reply).producer();
            return Reply.of(new InitProducerIdResponseData()
                    .setProducerId(producer.id())
                    .setProducerEpoch(producer.epoch()));
        });
    }

    CompletableFuture<Reply> addPartitions(AddPartitionsToTxnRequestData request, RequestContext context) {
        var names = request.v3AndBelowTopics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(number -> new TopicLookup.Named(topic.name(), ByteString.EMPTY, OptionalInt.of(number))))
                .toList();
        return topics.onceKnown(names).thenCompose(_ -> addKnown(request, context));
    }

    private CompletableFuture<Reply> addKnown(AddPartitionsToTxnRequestData request, RequestContext context) {
        var added = new TreeSet<TopicPartition>();
        var unknown = false;
        for (var topic : request.v3AndBelowTopics()) {
            for (var number : topic.partitions()) {
                var id = partitions.find(topic.name(), number);
                id.ifPresent(added::add);
                unknown |= id.isEmpty();
            }
        }
        if (unknown) {
            return Reply.now(answer(request, Errors.OPERATION_NOT_ATTEMPTED));
        }
        return confirm(
                        request.v3AndBelowTransactionalId(),
                        producer(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch()),
                        added,
                        new TransactionErrors.Words(context.version() >= 2, false))
                .handle((_, failure) ->
                        Reply.of(answer(request, failure == null ? Errors.NONE : TransactionErrors.of(failure))));
    }

    /// @param known for the partitions that there are
    private AddPartitionsToTxnResponseData answer(AddPartitionsToTxnRequestData request, Errors known) {
        var answer = new AddPartitionsToTxnResponseData();
        for (var topic : request.v3AndBelowTopics()) {
            var result = new AddPartitionsToTxnTopicResult().setName(topic.name());
            for (var number : topic.partitions()) {
                var error =
                        partitions.find(topic.name(), number).isPresent() ? known : Errors.UNKNOWN_TOPIC_OR_PARTITION;
                result.resultsByPartition()
                        .add(new AddPartitionsToTxnPartitionResult()
                                .setPartitionIndex(number)
                                .setPartitionErrorCode(error.code()));
            }
            answer.resultsByTopicV3AndBelow().add(result);
        }
        return answer;
    }

    private CompletableFuture<TransactionReply> confirm(
            String id, Producer producer, NavigableSet<TopicPartition> added, TransactionErrors.Words words) {
        return calls.ask(
                id,
                new TransactionRequest.Confirm(new TransactionalId(id), producer, added, true, END_MILLIS_MAX),
                words);
    }

    CompletableFuture<Reply> addOffsets(AddOffsetsToTxnRequestData request, RequestContext context) {
        var producer = producer(request.producerId(), request.producerEpoch());
        // The client has looked for the group's coordinator, or will: that makes the topic.
        var partition = OffsetsTopic.in(topics.image())
                .map(topic -> OffsetsTopic.partitionOf(new GroupId(request.groupId()), topic))
                .orElseThrow(() -> Errors.COORDINATOR_LOAD_IN_PROGRESS.exception("there is no topic for groups yet"));
        var added = new TreeSet<TopicPartition>();
        added.add(partition);
        return confirm(
                        request.transactionalId(),
                        producer,
                        added,
                        new TransactionErrors.Words(context.version() >= 2, false))
                .handle((_, failure) -> {
                    var error = failure == null ? Errors.NONE : TransactionErrors.of(failure);
                    // Its coordinator has yet to hear of the topic. For this API clients do not try again after that.
                    return Reply.of(new AddOffsetsToTxnResponseData()
                            .setErrorCode(
                                    error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                                            ? Errors.COORDINATOR_LOAD_IN_PROGRESS.code()
                                            : error.code()));
                });
    }

    CompletableFuture<Reply> end(EndTxnRequestData request, RequestContext context) {
        var epochRises = context.version() >= END_RAISES_EPOCH_SINCE;
        var words = new TransactionErrors.Words(context.version() >= 2, epochRises);
        var producer = producer(request.producerId(), request.producerEpoch());
        var end = new TransactionRequest.End(
                new TransactionalId(request.transactionalId()),
                producer,
                request.committed() ? Outcome.COMMIT : Outcome.ABORT,
                epochRises,
                0);
        return calls.ask(request.transactionalId(), end, words).thenApply(reply -> {
            var next = ((TransactionReply.Ended) reply).next();
            if (!epochRises && !request.committed() && !next.equals(producer)) {
                // The abort has raised the epoch, and the client has no way to hear of it. A commit that is
                // repeated in an older version stays a success: the program must not write the records again.
                throw TransactionErrors.fenced(words).exception();
            }
            return Reply.of(new EndTxnResponseData().setProducerId(next.id()).setProducerEpoch(next.epoch()));
        });
    }
}
