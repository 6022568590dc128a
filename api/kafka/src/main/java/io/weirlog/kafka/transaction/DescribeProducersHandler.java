package io.weirlog.kafka.transaction;

import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.log.ProducerTable;
import io.weirlog.replication.ReplicaManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

/// Tells which producers partitions know, and what transactions these have open there.
final class DescribeProducersHandler {
    private static final long ANSWER_MILLIS_MAX = 10_000;
    private static final int NONE = -1;

    private final PartitionLookup named;
    private final ReplicaManager partitions;

    DescribeProducersHandler(PartitionLookup named, ReplicaManager partitions) {
        this.named = named;
        this.partitions = partitions;
    }

    CompletableFuture<Reply> describe(DescribeProducersRequestData request, RequestContext context) {
        var answer = new DescribeProducersResponseData();
        List<CompletableFuture<Void>> asked = new ArrayList<>();
        for (var topic : request.topics()) {
            var told = new TopicResponse().setName(topic.name());
            answer.topics().add(told);
            for (var number : topic.partitionIndexes()) {
                var response = new PartitionResponse().setPartitionIndex(number);
                told.partitions().add(response);
                asked.add(describe(topic.name(), number, response));
            }
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> Reply.of(answer));
    }

    private CompletableFuture<Void> describe(String topic, int number, PartitionResponse response) {
        var id = named.find(topic, number);
        if (id.isEmpty()) {
            response.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            return CompletableFuture.completedFuture(null);
        }
        return partitions
                .producers(id.get())
                .orTimeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .handle((found, failure) -> {
                    if (failure != null) {
                        response.setErrorCode(Errors.REQUEST_TIMED_OUT.code());
                    } else if (found.isEmpty()) {
                        response.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
                    } else {
                        response.setActiveProducers(found.get().stream()
                                .map(DescribeProducersHandler::state)
                                .toList());
                    }
                    return null;
                });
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
