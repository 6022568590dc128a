package io.weirlog.kafka.records;

import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.READ;
import static io.weirlog.metadata.access.Operation.WRITE;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ItemGate;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.metadata.access.ResourceType;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;

/// The gates of APIs that write records, or look up offsets and producers. Reading has [FetchGate].
public final class RecordGates {
    private static final long UNKNOWN_OFFSET = -1;

    private RecordGates() {}

    public static Gate<ProduceRequestData> produce(TopicNaming topics) {
        var each = new ItemGate<>(
                ProduceRequestData::duplicate,
                ProduceRequestData::topicData,
                (topic, asker) -> topics.refusal(asker, WRITE, topic.topicId(), topic.name()),
                ProduceResponseData.class,
                (topic, error) -> new ProduceResponseData.TopicProduceResponse()
                        .setTopicId(topic.topicId())
                        .setName(topic.name())
                        .setPartitionResponses(topic.partitionData().stream()
                                .map(partition -> new ProduceResponseData.PartitionProduceResponse()
                                        .setIndex(partition.index())
                                        .setBaseOffset(UNKNOWN_OFFSET)
                                        .setErrorCode(error))
                                .toList()),
                (answer, refused) -> answer.responses().addAll(refused));
        return (request, asker, serve) -> {
            if (request.transactionalId() != null) {
                asker.demand(WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
            }
            return each.pass(request, asker, serve);
        };
    }

    public static Gate<ListOffsetsRequestData> listOffsets() {
        return new ItemGate<>(
                ListOffsetsRequestData::duplicate,
                ListOffsetsRequestData::topics,
                (topic, asker) -> asker.refusal(DESCRIBE, ResourceType.TOPIC, topic.name()),
                ListOffsetsResponseData.class,
                (topic, error) -> new ListOffsetsResponseData.ListOffsetsTopicResponse()
                        .setName(topic.name())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error))
                                .toList()),
                (answer, refused) -> answer.setTopics(ItemGate.joined(answer.topics(), refused)));
    }

    public static Gate<OffsetForLeaderEpochRequestData> endOfEpoch() {
        return new ItemGate<>(
                OffsetForLeaderEpochRequestData::duplicate,
                OffsetForLeaderEpochRequestData::topics,
                (topic, asker) -> asker.refusal(DESCRIBE, ResourceType.TOPIC, topic.topic()),
                OffsetForLeaderEpochResponseData.class,
                (topic, error) -> new OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult()
                        .setTopic(topic.topic())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new OffsetForLeaderEpochResponseData.EpochEndOffset()
                                        .setPartition(partition.partition())
                                        .setErrorCode(error))
                                .toList()),
                (answer, refused) -> answer.topics().addAll(refused));
    }

    public static Gate<DescribeProducersRequestData> producers() {
        return new ItemGate<>(
                DescribeProducersRequestData::duplicate,
                DescribeProducersRequestData::topics,
                (topic, asker) -> asker.refusal(READ, ResourceType.TOPIC, topic.name()),
                DescribeProducersResponseData.class,
                (topic, error) -> new DescribeProducersResponseData.TopicResponse()
                        .setName(topic.name())
                        .setPartitions(topic.partitionIndexes().stream()
                                .map(partition -> new DescribeProducersResponseData.PartitionResponse()
                                        .setPartitionIndex(partition)
                                        .setErrorCode(error))
                                .toList()),
                (answer, refused) -> answer.setTopics(ItemGate.joined(answer.topics(), refused)));
    }
}
