package io.weirlog.kafka.api;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.jspecify.annotations.Nullable;

/// Answers a request that has failed as a whole. The answers are Kafka's, but are made of [ResponseEntries] where Kafka
/// would put an entry for each mention of a key into a hash table.
public final class ErrorResponses {
    private ErrorResponses() {}

    /// Returns null if the client expects no response.
    public static @Nullable ApiMessage of(AbstractRequest failed, ApiException cause) {
        var error = ApiError.fromThrowable(cause);
        short code = error.error().code();
        return switch (failed) {
            case MetadataRequest request -> metadata(request, code);
            case DescribeTopicPartitionsRequest request -> described(request, code);
            case CreateTopicsRequest request -> created(request, error);
            case DeleteTopicsRequest request -> deleted(request, code);
            case DeleteGroupsRequest request -> deleted(request, code);
            case DeleteRecordsRequest request -> truncated(request, code);
            case OffsetsForLeaderEpochRequest request -> epochEnds(request, code);
            case AddPartitionsToTxnRequest request -> added(request, code);
            default -> {
                var answer = failed.getErrorResponse(cause);
                yield answer == null ? null : answer.data();
            }
        };
    }

    private static ApiMessage metadata(MetadataRequest request, short code) {
        var answer = new MetadataResponseData().setErrorCode(code);
        if (request.data().topics() != null) {
            for (var topic : request.data().topics()) {
                answer.topics()
                        .add(ResponseEntries.metadata()
                                .setName(topic.name() == null ? "" : topic.name())
                                .setTopicId(topic.topicId())
                                .setErrorCode(code));
            }
        }
        return answer;
    }

    private static ApiMessage described(DescribeTopicPartitionsRequest request, short code) {
        var answer = new DescribeTopicPartitionsResponseData();
        for (var topic : request.data().topics()) {
            answer.topics()
                    .add(ResponseEntries.describedTopic().setName(topic.name()).setErrorCode(code));
        }
        return answer;
    }

    private static ApiMessage created(CreateTopicsRequest request, ApiError error) {
        var answer = new CreateTopicsResponseData();
        for (var topic : request.data().topics()) {
            answer.topics()
                    .add(ResponseEntries.createdTopic()
                            .setName(topic.name())
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.message()));
        }
        return answer;
    }

    private static ApiMessage deleted(DeleteTopicsRequest request, short code) {
        var answer = new DeleteTopicsResponseData();
        for (var topic : request.topics()) {
            answer.responses()
                    .add(ResponseEntries.deletedTopic()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setErrorCode(code));
        }
        return answer;
    }

    private static ApiMessage deleted(DeleteGroupsRequest request, short code) {
        var answer = new DeleteGroupsResponseData();
        for (var group : request.data().groupsNames()) {
            answer.results()
                    .add(ResponseEntries.deletedGroup().setGroupId(group).setErrorCode(code));
        }
        return answer;
    }

    private static ApiMessage truncated(DeleteRecordsRequest request, short code) {
        var answer = new DeleteRecordsResponseData();
        for (var topic : request.data().topics()) {
            var entry = ResponseEntries.truncatedTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                entry.partitions()
                        .add(ResponseEntries.truncatedPartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setLowWatermark(DeleteRecordsResponse.INVALID_LOW_WATERMARK)
                                .setErrorCode(code));
            }
            answer.topics().add(entry);
        }
        return answer;
    }

    private static ApiMessage epochEnds(OffsetsForLeaderEpochRequest request, short code) {
        var answer = new OffsetForLeaderEpochResponseData();
        for (var topic : request.data().topics()) {
            var entry = ResponseEntries.epochEnds().setTopic(topic.topic());
            for (var partition : topic.partitions()) {
                entry.partitions()
                        .add(new EpochEndOffset()
                                .setPartition(partition.partition())
                                .setErrorCode(code));
            }
            answer.topics().add(entry);
        }
        return answer;
    }

    private static ApiMessage added(AddPartitionsToTxnRequest request, short code) {
        var answer = new AddPartitionsToTxnResponseData();
        for (var topic : request.data().v3AndBelowTopics()) {
            var entry = ResponseEntries.addedTopic().setName(topic.name());
            for (int partition : topic.partitions()) {
                entry.resultsByPartition()
                        .add(ResponseEntries.addedPartition()
                                .setPartitionIndex(partition)
                                .setPartitionErrorCode(code));
            }
            answer.resultsByTopicV3AndBelow().add(entry);
        }
        return answer;
    }
}
