package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeletedRecords;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsResponse;

/// Deletes the oldest records of partitions.
public final class DeleteRecordsHandler extends BrokerHandler<DeleteRecordsRequestData, DeleteRecordsResponseData> {
    /// Stands for the high watermark.
    private static final long ALL = -1;
    private static final long UNKNOWN_OFFSET = -1;

    public DeleteRecordsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DELETE_RECORDS, 0, 2, (data, _) -> new DeleteRecordsResponse(data));
        requiresForEach(
                Operation.DELETE,
                ResourceType.TOPIC,
                DeleteRecordsRequestData::topics,
                DeleteRecordsTopic::name,
                DeleteRecordsResponseData::topics,
                DeleteRecordsHandler::denied);
    }

    private static DeleteRecordsTopicResult entryFor(DeleteRecordsTopic topic) {
        return ResponseEntries.truncatedTopic().setName(topic.name());
    }

    private static DeleteRecordsTopicResult denied(DeleteRecordsTopic topic, short error) {
        var entry = entryFor(topic);
        for (var partition : topic.partitions()) {
            entry.partitions()
                    .add(ResponseEntries.truncatedPartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setLowWatermark(UNKNOWN_OFFSET)
                            .setErrorCode(error));
        }
        return entry;
    }

    @Override
    protected CompletableFuture<Reply> handle(DeleteRecordsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, request.timeoutMs());
        var wanted = new ArrayList<DeleteRecordsPartition>();
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(partition ->
                            wanted.add(wanted(topic.name(), partition.partitionIndex(), partition.offset())));
        }
        var results = AdminCalls.inBatches(
                        wanted,
                        batch -> calls
                                .ask(service -> service.deleteRecords(DeleteRecordsRequest.newBuilder()
                                        .addAllPartitions(batch)
                                        .build()))
                                .getResultsList()
                                .stream()
                                .map(Result::of)
                                .toList(),
                        error -> new Result(UNKNOWN_OFFSET, error.error()))
                .iterator();
        var answer = new DeleteRecordsResponseData();
        for (var topic : request.topics()) {
            var entry = entryFor(topic);
            for (var partition : topic.partitions()) {
                var result = results.next();
                // Kafka's brokers report a negative offset as out of range, not as a malformed request.
                var error = result.error() == Errors.INVALID_REQUEST && partition.offset() < ALL
                        ? Errors.OFFSET_OUT_OF_RANGE
                        : result.error();
                entry.partitions()
                        .add(ResponseEntries.truncatedPartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setLowWatermark(result.logStart())
                                .setErrorCode(error.code()));
            }
            answer.topics().add(entry);
        }
        return Reply.now(answer);
    }

    private record Result(long logStart, Errors error) {
        static Result of(DeletedRecords deleted) {
            return deleted.hasProblem()
                    ? new Result(UNKNOWN_OFFSET, Errors.forException(KafkaErrors.of(deleted.getProblem())))
                    : new Result(deleted.getLogStartOffset(), Errors.NONE);
        }
    }

    private static DeleteRecordsPartition wanted(String topic, int partition, long offset) {
        var wanted = DeleteRecordsPartition.newBuilder().setTopic(topic).setPartition(partition);
        return offset == ALL
                ? wanted.setHighWatermark(DeleteRecordsPartition.HighWatermark.getDefaultInstance())
                        .build()
                : wanted.setOffset(offset).build();
    }
}
