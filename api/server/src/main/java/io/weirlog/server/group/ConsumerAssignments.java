package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.metadata.MetadataImage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Reads the partitions of a classic member from the assignment that its leader made. All versions of the protocol type
/// `consumer` begin alike, with big-endian numbers:
///
/// ```
/// version: int16 | topics: int32 | for each: length: int16 | name | partitions: int32 | for each: int32
/// ```
final class ConsumerAssignments {
    private static final String PROTOCOL_TYPE = "consumer";

    private ConsumerAssignments() {}

    /// The assigned partitions that exist. Empty for other protocol types, and for bytes of another form.
    static NavigableSet<TopicPartition> of(ClassicReply.MemberDescription member, MetadataImage image) {
        if (!member.metadata().protocolType().equals(PROTOCOL_TYPE)
                || member.assignment().size() == 0) {
            return new TreeSet<>();
        }
        try {
            return read(ByteBuffer.wrap(member.assignment().toArray()), image);
        } catch (BufferUnderflowException _) {
            return new TreeSet<>(); // The group leader is a client, and may have sent invalid bytes.
        }
    }

    private static NavigableSet<TopicPartition> read(ByteBuffer bytes, MetadataImage image) {
        var partitions = new TreeSet<TopicPartition>();
        var _ = bytes.getShort();
        for (int topics = bytes.getInt(); topics > 0; topics--) {
            var name = new byte[Short.toUnsignedInt(bytes.getShort())];
            bytes.get(name);
            var topic = image.topic(new String(name, StandardCharsets.UTF_8));
            for (int count = bytes.getInt(); count > 0; count--) {
                int number = bytes.getInt();
                topic.filter(known -> known.partition(number).isPresent())
                        .ifPresent(known -> partitions.add(new TopicPartition(known.id(), number)));
            }
        }
        return partitions;
    }
}
