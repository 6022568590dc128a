package io.weirlog.kafka.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartitionCollection;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartitionCollection;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's own parser needs minutes for this many partitions.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RequestParserTest {
    private static final int PARTITIONS = 150_000;

    @ParameterizedTest
    @ValueSource(shorts = {1, 2})
    void aShareFetchOfManyPartitions(short version) {
        var topic =
                new FetchTopic().setTopicId(new Uuid(1, 2)).setPartitions(new FetchPartitionCollection(PARTITIONS + 1));
        for (int number = 0; number < PARTITIONS; number++) {
            topic.partitions().add(new FetchPartition().setPartitionIndex(number));
        }
        var request = new ShareFetchRequestData()
                .setMemberId("m")
                .setShareSessionEpoch(3)
                .setMaxWaitMs(4)
                .setMinBytes(5)
                .setMaxBytes(6)
                .setMaxRecords(7)
                .setBatchSize(8)
                .setShareAcquireMode((byte) 1)
                .setForgottenTopicsData(List.of(new ForgottenTopic().setPartitions(List.of(9))));
        request.topics().add(topic);
        assertParsed(request, version, topic.unknownTaggedFields());
    }

    @ParameterizedTest
    @ValueSource(shorts = {1, 2})
    void anAcknowledgementOfManyPartitions(short version) {
        var topic = new AcknowledgeTopic().setPartitions(new AcknowledgePartitionCollection(PARTITIONS + 1));
        for (int number = 0; number < PARTITIONS; number++) {
            topic.partitions().add(new AcknowledgePartition().setPartitionIndex(number));
        }
        var request = new ShareAcknowledgeRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setShareSessionEpoch(3)
                .setIsRenewAck(version == 2);
        request.topics().add(topic);
        assertParsed(request, version, topic.unknownTaggedFields());
    }

    private static void assertParsed(ApiMessage request, short version, List<RawTaggedField> ofTopic) {
        var key = ApiKeys.forId(request.apiKey());
        var plain = MessageUtil.toByteBufferAccessor(request, version).buffer();
        ofTopic.add(new RawTaggedField(5, new byte[] {1, 2, 3}));
        var tagged = MessageUtil.toByteBufferAccessor(request, version).buffer();
        var parsed = RequestParser.parse(key, version, tagged).data();

        assertEquals(0, tagged.remaining());
        assertEquals(plain, MessageUtil.toByteBufferAccessor(parsed, version).buffer());
        assertThrows(RuntimeException.class, () -> RequestParser.parse(key, version, plain.limit(60)));
    }
}
