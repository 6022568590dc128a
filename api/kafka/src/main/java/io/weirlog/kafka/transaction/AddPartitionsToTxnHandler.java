package io.weirlog.kafka.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;

/// Adds partitions to a transaction: all that the request names, or none. With the second version of KIP-890 a
/// partition joins by its first batch instead.
public final class AddPartitionsToTxnHandler
        extends TransactionHandler<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> {
    /// Versions after 3 are for requests between Kafka's brokers.
    public AddPartitionsToTxnHandler(ServedBroker broker) {
        super(broker, ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 3, (data, _) -> new AddPartitionsToTxnResponse(data));
        requires(
                Operation.WRITE,
                ResourceType.TRANSACTIONAL_ID,
                AddPartitionsToTxnRequestData::v3AndBelowTransactionalId);
        declares(Operation.WRITE, ResourceType.TOPIC);
    }

    @Override
    public Pipelining pipelining() {
        return Pipelining.SERIAL_INLINE;
    }

    @Override
    protected CompletableFuture<Reply> authorize(AddPartitionsToTxnRequestData request, RequestContext context) {
        var denied = request.v3AndBelowTopics().stream()
                .map(AddPartitionsToTxnTopic::name)
                .filter(topic -> !context.authorizer().may(Operation.WRITE, ResourceType.TOPIC, topic))
                .collect(Collectors.toSet());
        if (denied.isEmpty()) {
            return handle(request, context);
        }
        return Reply.now(response(
                request,
                (topic, _) ->
                        denied.contains(topic) ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.OPERATION_NOT_ATTEMPTED));
    }

    @Override
    protected CompletableFuture<Reply> handle(AddPartitionsToTxnRequestData request, RequestContext context) {
        var names = request.v3AndBelowTopics().stream()
                .flatMap(topic -> topic.partitions().stream().map(number -> partitionRef(topic.name(), number)))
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
            return CompletableFuture.completedFuture(reply(request, Errors.OPERATION_NOT_ATTEMPTED));
        }
        var producer = producer(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
        return addPartitions(request.v3AndBelowTransactionalId(), producer, added, context)
                .thenApply(error -> reply(request, error));
    }

    /// @param ofKnown the error for the partitions that exist
    private Reply reply(AddPartitionsToTxnRequestData request, Errors ofKnown) {
        return Reply.of(response(
                request,
                (topic, number) ->
                        partitions.find(topic, number).isPresent() ? ofKnown : Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }

    private static AddPartitionsToTxnResponseData response(
            AddPartitionsToTxnRequestData request, BiFunction<String, Integer, Errors> errors) {
        var answer = new AddPartitionsToTxnResponseData();
        for (var topic : request.v3AndBelowTopics()) {
            var result = ResponseEntries.addedTopic().setName(topic.name());
            for (var number : topic.partitions()) {
                var error = errors.apply(topic.name(), number);
                result.resultsByPartition()
                        .add(ResponseEntries.addedPartition()
                                .setPartitionIndex(number)
                                .setPartitionErrorCode(error.code()));
            }
            answer.resultsByTopicV3AndBelow().add(result);
        }
        return answer;
    }
}
