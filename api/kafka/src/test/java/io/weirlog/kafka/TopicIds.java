package io.weirlog.kafka;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/// Gives requests the id of their topic beside its name. Each version sends the one that it has.
final class TopicIds {
    private TopicIds() {}

    static <Q extends ApiMessage> Q with(Uuid id, Q request) {
        switch (request) {
            case ProduceRequestData produce -> produce.topicData().forEach(topic -> topic.setTopicId(id));
            case FetchRequestData fetch -> fetch.topics().forEach(topic -> topic.setTopicId(id));
            case OffsetCommitRequestData commit -> commit.topics().forEach(topic -> topic.setTopicId(id));
            case TxnOffsetCommitRequestData commit -> commit.topics().forEach(topic -> topic.setTopicId(id));
            case OffsetFetchRequestData fetch ->
                fetch.groups().forEach(group -> group.topics().forEach(topic -> topic.setTopicId(id)));
            case ShareFetchRequestData fetch -> fetch.topics().forEach(topic -> topic.setTopicId(id));
            case ShareAcknowledgeRequestData settle -> settle.topics().forEach(topic -> topic.setTopicId(id));
            default -> {} // Its topics have names in all versions.
        }
        return request;
    }
}
