package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Reads and writes the bytes that classic members of the protocol type `consumer` exchange. Numbers are big-endian,
/// and later versions only append fields.
///
/// ```
/// subscription  version: int16 | topics: int32 | for each: name | user data | from version 1 on: partitions
///               | from version 2 on: generation: int32 | from version 3 on: rack: name, length -1 for none
/// assignment    version: int16 | partitions | user data
/// partitions    topics: int32 | for each: name | count: int32 | for each: int32
/// name          length: int16 | UTF-8
/// user data     length: int32, -1 for none | bytes
/// ```
///
/// Clients may send any bytes, so reading returns empty for another form. It leaves out partitions that do not exist.
public final class ConsumerBytes {
    public static final String PROTOCOL_TYPE = "consumer";
    private static final int NO_USER_DATA = -1;
    private static final int RACK_SINCE = 3;
    private static final int VERSION_MAX = 3;

    private ConsumerBytes() {}

    /// @param hasUserData whether the assignor added data of its own, which a coordinator could not supply
    /// @param isComplete whether all partitions that the bytes name exist
    public record Assignment(NavigableSet<TopicPartition> partitions, boolean hasUserData, boolean isComplete) {}

    /// @param topics finds a topic by name
    public static Optional<Assignment> assignment(
            OpaqueBytes assignment, Function<String, Optional<Topics.Topic>> topics) {
        if (assignment.size() == 0) {
            return Optional.of(new Assignment(new TreeSet<>(), false, true));
        }
        var bytes = ByteBuffer.wrap(assignment.toArray());
        try {
            var _ = bytes.getShort();
            var partitions = new TreeSet<TopicPartition>();
            var isComplete = readPartitions(bytes, topics, partitions);
            return Optional.of(new Assignment(partitions, bytes.hasRemaining() && bytes.getInt() > 0, isComplete));
        } catch (BufferUnderflowException _) {
            return Optional.empty();
        }
    }

    /// Returns the partitions that a member kept while it joined. Only cooperative members keep any.
    static Optional<NavigableSet<TopicPartition>> owned(ClassicMetadata member, Topics topics) {
        return member.protocols().stream()
                .findFirst()
                .filter(_ -> member.protocolType().equals(PROTOCOL_TYPE))
                // One unreadable protocol leaves the member's topics unknown.
                .filter(_ -> member.protocols().stream()
                        .skip(1)
                        .allMatch(other -> owned(other.metadata(), topics).isPresent()))
                .flatMap(protocol -> owned(protocol.metadata(), topics));
    }

    static Optional<NavigableSet<TopicPartition>> owned(OpaqueBytes subscription, Topics topics) {
        var bytes = ByteBuffer.wrap(subscription.toArray());
        try {
            int version = skipToPartitions(bytes);
            var owned = new TreeSet<TopicPartition>();
            // KafkaJS lets an assignor choose the version, and writes no partitions.
            if (version > 0 && bytes.hasRemaining()) {
                readPartitions(bytes, topics::topic, owned);
            }
            return Optional.of(owned);
        } catch (BufferUnderflowException _) {
            return Optional.empty();
        }
    }

    /// Returns the version of a subscription that [#owned] has read, or the nearest known one.
    static int version(ClassicMetadata member) {
        return Math.clamp(subscription(member).getShort(), 0, VERSION_MAX);
    }

    /// Returns the rack in a subscription that [#owned] has read. It is empty if there is none.
    static String rack(ClassicMetadata member) {
        var bytes = subscription(member);
        try {
            if (skipToPartitions(bytes) < RACK_SINCE) {
                return "";
            }
            readPartitions(bytes, _ -> Optional.empty(), Set.of());
            var _ = bytes.getInt();
            return new String(take(bytes, Math.max(0, bytes.getShort())), StandardCharsets.UTF_8);
        } catch (BufferUnderflowException _) {
            return "";
        }
    }

    private static ByteBuffer subscription(ClassicMetadata member) {
        return ByteBuffer.wrap(member.protocols().getFirst().metadata().toArray());
    }

    /// Returns the subscription's version.
    private static int skipToPartitions(ByteBuffer bytes) {
        int version = bytes.getShort();
        for (int count = bytes.getInt(); count > 0; count--) {
            var _ = name(bytes);
        }
        var _ = take(bytes, Math.max(0, bytes.getInt()));
        return version;
    }

    /// Adds the partitions that exist, and returns whether all do.
    private static boolean readPartitions(
            ByteBuffer bytes, Function<String, Optional<Topics.Topic>> topics, Set<TopicPartition> partitions) {
        var isComplete = true;
        for (int names = bytes.getInt(); names > 0; names--) {
            var topic = topics.apply(name(bytes));
            for (int count = bytes.getInt(); count > 0; count--) {
                int number = bytes.getInt();
                if (topic.isPresent() && number >= 0 && number < topic.get().partitions()) {
                    partitions.add(new TopicPartition(topic.get().id(), number));
                } else {
                    isComplete = false;
                }
            }
        }
        return isComplete;
    }

    private static String name(ByteBuffer bytes) {
        return new String(take(bytes, Short.toUnsignedInt(bytes.getShort())), StandardCharsets.UTF_8);
    }

    private static byte[] take(ByteBuffer bytes, int length) {
        if (length > bytes.remaining()) {
            throw new BufferUnderflowException();
        }
        var taken = new byte[length];
        bytes.get(taken);
        return taken;
    }

    /// Writes an assignment. Its fields are the same in all known versions.
    static OpaqueBytes write(Collection<TopicPartition> assigned, Topics topics, int version) {
        var byName = new TreeMap<String, List<Integer>>();
        assigned.forEach(partition -> topics.name(partition.topicId())
                .ifPresent(name ->
                        byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(partition.partition())));
        int size = Short.BYTES + 2 * Integer.BYTES;
        for (var topic : byName.entrySet()) {
            size += Short.BYTES
                    + RequestChecks.bytes(topic.getKey())
                    + Integer.BYTES * (1 + topic.getValue().size());
        }
        var bytes = ByteBuffer.allocate(size).putShort((short) version).putInt(byName.size());
        byName.forEach((name, numbers) -> {
            var text = name.getBytes(StandardCharsets.UTF_8);
            bytes.putShort((short) text.length).put(text).putInt(numbers.size());
            numbers.forEach(bytes::putInt);
        });
        return OpaqueBytes.of(bytes.putInt(NO_USER_DATA).array());
    }
}
