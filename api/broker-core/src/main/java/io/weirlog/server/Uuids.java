package io.weirlog.server;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.RequestId;
import java.util.Optional;
import java.util.UUID;

/// Creates ids, and converts them to and from the 16 big-endian bytes that messages and records carry.
public final class Uuids {
    private Uuids() {}

    public static RequestId newRequestId() {
        return new RequestId(UUID.randomUUID());
    }

    public static ByteString bytes(TopicId id) {
        return ByteString.copyFrom(id.toBytes());
    }

    /// Returns empty unless the input has exactly 16 bytes.
    public static Optional<TopicId> topicId(ByteString bytes) {
        return uuid(bytes).map(TopicId::new);
    }

    public static ByteString bytes(UUID id) {
        return ByteString.copyFrom(new TopicId(id).toBytes());
    }

    /// Returns empty unless the input has exactly 16 bytes.
    public static Optional<UUID> uuid(ByteString bytes) {
        return bytes.size() == TopicId.BYTES
                ? Optional.of(TopicId.fromBytes(bytes.toByteArray()).value())
                : Optional.empty();
    }

    /// Returns empty if the topic id or the partition number is invalid.
    public static Optional<TopicPartition> partition(ByteString topicId, int number) {
        return number < 0 ? Optional.empty() : uuid(topicId).map(id -> new TopicPartition(new TopicId(id), number));
    }
}
