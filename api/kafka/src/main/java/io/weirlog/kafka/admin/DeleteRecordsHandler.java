package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeletedRecords;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// Deletes the oldest records of partitions.
final class DeleteRecordsHandler {
    /// Stands for the high watermark.
    private static final long ALL = -1;

    private static final long UNKNOWN_OFFSET = -1;

    private final ServedBroker.Entries entries;

    DeleteRecordsHandler(ServedBroker.Entries entries) {
        this.entries = entries;
    }

    /// The result for one partition.
    private record Outcome(long logStart, Errors error) {
        static Outcome of(DeletedRecords deleted) {
            return deleted.hasProblem()
                    ? new Outcome(UNKNOWN_OFFSET, Errors.forException(KafkaErrors.of(deleted.getProblem())))
                    : new Outcome(deleted.getLogStartOffset(), Errors.NONE);
        }
    }

    CompletableFuture<Reply> delete(DeleteRecordsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(entries, context, request.timeoutMs());
        var wanted = new ArrayList<DeleteRecordsPartition>();
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(partition ->
                            wanted.add(wanted(topic.name(), partition.partitionIndex(), partition.offset())));
        }
        var outcomes = AdminCalls.inBatches(
                        wanted,
                        batch -> calls
                                .ask(service -> service.deleteRecords(DeleteRecordsRequest.newBuilder()
                                        .addAllPartitions(batch)
                                        .build()))
                                .getResultsList()
                                .stream()
                                .map(Outcome::of)
                                .toList(),
                        error -> new Outcome(UNKNOWN_OFFSET, error.error()))
                .iterator();
        var answer = new DeleteRecordsResponseData();
        for (var topic : request.topics()) {
            var told = new DeleteRecordsTopicResult().setName(topic.name());
            for (var partition : topic.partitions()) {
                var outcome = outcomes.next();
                // Kafka's brokers take a negative offset for one out of range, not for a malformed request.
                var error = outcome.error() == Errors.INVALID_REQUEST && partition.offset() < ALL
                        ? Errors.OFFSET_OUT_OF_RANGE
                        : outcome.error();
                told.partitions()
                        .add(new DeleteRecordsPartitionResult()
                                .setPartitionIndex(partition.partitionIndex())
                                .setLowWatermark(outcome.logStart())
                                .setErrorCode(error.code()));
            }
            answer.topics().add(told);
        }
        return Reply.now(answer);
    }

    private static DeleteRecordsPartition wanted(String topic, int partition, long offset) {
        var wanted = DeleteRecordsPartition.newBuilder().setTopic(topic).setPartition(partition);
        return offset == ALL
                ? wanted.setHighWatermark(DeleteRecordsPartition.HighWatermark.getDefaultInstance())
                        .build()
                : wanted.setOffset(offset).build();
    }
}
