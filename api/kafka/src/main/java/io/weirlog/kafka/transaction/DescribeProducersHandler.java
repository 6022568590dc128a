package io.weirlog.kafka.transaction;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.log.ProducerTable;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeProducersResponse;

/// Describes the producers that partitions know, and their open transactions there.
public final class DescribeProducersHandler
        extends BrokerHandler<DescribeProducersRequestData, DescribeProducersResponseData> {
    private static final long ANSWER_MILLIS_MAX = 10_000;
    private static final int NONE = -1;

    public DescribeProducersHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_PRODUCERS, 0, 0, (data, _) -> new DescribeProducersResponse(data));
        requiresForEach(
                Operation.READ,
                ResourceType.TOPIC,
                DescribeProducersRequestData::topics,
                TopicRequest::name,
                DescribeProducersResponseData::topics,
                (topic, error) -> new TopicResponse()
                        .setName(topic.name())
                        .setPartitions(topic.partitionIndexes().stream()
                                .map(partition -> new PartitionResponse()
                                        .setPartitionIndex(partition)
                                        .setErrorCode(error))
                                .toList()));
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeProducersRequestData request, RequestContext context) {
        var answer = new DescribeProducersResponseData();
        List<CompletableFuture<Void>> asked = new ArrayList<>();
        for (var topic : request.topics()) {
            var entry = new TopicResponse().setName(topic.name());
            answer.topics().add(entry);
            for (var number : topic.partitionIndexes()) {
                var response = new PartitionResponse().setPartitionIndex(number);
                entry.partitions().add(response);
                asked.add(describe(topic.name(), number, response));
            }
        }
        return Reply.whenAll(asked, _ -> answer);
    }

    private CompletableFuture<Void> describe(String topic, int number, PartitionResponse response) {
        var id = partitions.find(topic, number);
        if (id.isEmpty()) {
            fail(response, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            return CompletableFuture.completedFuture(null);
        }
        return broker.entries()
                .partitions()
                .producers(id.get())
                .orTimeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .handle((found, failure) -> {
                    if (failure != null) {
                        fail(response, Errors.REQUEST_TIMED_OUT);
                    } else if (found.isEmpty()) {
                        fail(response, Errors.NOT_LEADER_OR_FOLLOWER);
                    } else {
                        response.setActiveProducers(found.get().stream()
                                .map(DescribeProducersHandler::state)
                                .toList());
                    }
                    return null;
                });
    }

    private static void fail(PartitionResponse response, Errors error) {
        response.setErrorCode(error.code()).setErrorMessage(error.message());
    }

    private static ProducerState state(ProducerTable.Entry producer) {
        return new ProducerState()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setLastSequence(producer.last()
                        .map(ProducerTable.Appended::lastSequence)
                        .orElse(NONE))
                .setLastTimestamp(producer.timestampMillis())
                .setCoordinatorEpoch(producer.coordinatorEpoch().orElse(NONE))
                .setCurrentTxnStartOffset(producer.transactionStart().orElse(NONE));
    }
}
