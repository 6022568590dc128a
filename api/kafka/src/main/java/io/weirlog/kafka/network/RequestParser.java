package io.weirlog.kafka.network;

import io.weirlog.kafka.api.BoundedReader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.jspecify.annotations.Nullable;

/// Parses the body of a request. Kafka's parser does so, except for the two requests of share sessions.
///
/// Kafka keeps their partitions in a hash table with linear probing, and a partition's number is its hash. Consecutive
/// or equal numbers form one cluster, which the table walks again for each element when it grows. So the partitions
/// that are read here hash by identity. Handlers iterate over them, and cannot look one up.
final class RequestParser {
    private final BoundedReader in;
    private final short version;

    private RequestParser(ByteBuffer body, short version) {
        this.in = new BoundedReader(body);
        this.version = version;
    }

    static AbstractRequest parse(ApiKeys key, short version, ByteBuffer body) {
        var parser = new RequestParser(body, version);
        return switch (key) {
            case SHARE_FETCH -> new ShareFetchRequest(parser.shareFetch(), version);
            case SHARE_ACKNOWLEDGE -> new ShareAcknowledgeRequest(parser.shareAcknowledge(), version);
            default -> AbstractRequest.parseRequest(key, version, parser.in).request;
        };
    }

    private ShareFetchRequestData shareFetch() {
        var data = new ShareFetchRequestData()
                .setGroupId(text())
                .setMemberId(text())
                .setShareSessionEpoch(in.readInt())
                .setMaxWaitMs(in.readInt())
                .setMinBytes(in.readInt())
                .setMaxBytes(in.readInt())
                .setMaxRecords(in.readInt())
                .setBatchSize(in.readInt())
                .setShareAcquireMode(version >= 2 ? in.readByte() : 0)
                .setIsRenewAck(version >= 2 && in.readByte() != 0);
        list(() -> {
            var topic = new FetchTopic().setTopicId(in.readUuid());
            list(() -> topic.partitions().add(new FetchPartition(in, version) {
                @Override
                public int hashCode() {
                    return System.identityHashCode(this);
                }
            }));
            skipTaggedFields();
            data.topics().add(topic);
        });
        list(() -> data.forgottenTopicsData().add(new ForgottenTopic(in, version)));
        skipTaggedFields();
        return data;
    }

    private ShareAcknowledgeRequestData shareAcknowledge() {
        var data = new ShareAcknowledgeRequestData()
                .setGroupId(text())
                .setMemberId(text())
                .setShareSessionEpoch(in.readInt())
                .setIsRenewAck(version >= 2 && in.readByte() != 0);
        list(() -> {
            var topic = new AcknowledgeTopic().setTopicId(in.readUuid());
            list(() -> topic.partitions().add(new AcknowledgePartition(in, version) {
                @Override
                public int hashCode() {
                    return System.identityHashCode(this);
                }
            }));
            skipTaggedFields();
            data.topics().add(topic);
        });
        skipTaggedFields();
        return data;
    }

    private @Nullable String text() {
        int bytes = in.readUnsignedVarint() - 1;
        if (bytes > Short.MAX_VALUE) {
            throw new InvalidRequestException("a string has " + bytes + " bytes");
        }
        return bytes < 0 ? null : in.readString(bytes);
    }

    private void list(Runnable readElement) {
        int size = in.readUnsignedVarint() - 1;
        if (size < 0) {
            throw new InvalidRequestException("a list has " + size + " elements");
        }
        for (int i = 0; i < size; i++) {
            readElement.run();
        }
    }

    private void skipTaggedFields() {
        for (int left = in.readUnsignedVarint(); left > 0; left--) {
            var _ = in.readUnknownTaggedField(null, in.readUnsignedVarint(), in.readUnsignedVarint());
        }
    }
}
