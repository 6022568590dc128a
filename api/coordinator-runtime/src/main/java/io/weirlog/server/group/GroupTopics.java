package io.weirlog.server.group;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// Converts between partition ids and messages, which identify a topic by name, id or both.
public final class GroupTopics {
    private GroupTopics() {}

    /// Returns the named partitions. Omits topic names that do not exist, since no member can own their partitions.
    static NavigableSet<TopicPartition> known(List<TopicPartitions> messages, MetadataImage image) {
        var all = new TreeSet<TopicPartition>();
        for (var message : messages) {
            id(message.getTopic(), message.getTopicId(), image)
                    .ifPresent(id -> message.getPartitionsList().stream()
                            .filter(number -> number >= 0)
                            .forEach(number -> all.add(new TopicPartition(id, number))));
        }
        return all;
    }

    /// Returns `topicId` if it is given, otherwise the id of the named topic; empty if there is none.
    static Optional<TopicId> id(String topic, ByteString topicId, MetadataImage image) {
        return Uuids.topicId(topicId).or(() -> image.topic(topic).map(TopicImage::id));
    }

    /// Returns the partition that a message names, or a placeholder in a nonexistent topic. Each name gets its own
    /// placeholder, so several unknown partitions do not look like duplicates.
    static TopicPartition partition(String topic, ByteString topicId, int number, MetadataImage image) {
        return id(topic, topicId, image)
                .filter(_ -> number >= 0)
                .map(id -> new TopicPartition(id, number))
                .orElseGet(() -> {
                    // Topic ids are random UUIDs, which never equal a name-based UUID.
                    var name = UUID.nameUUIDFromBytes(
                            ByteString.copyFromUtf8(topic).concat(topicId).toByteArray());
                    return new TopicPartition(new TopicId(name), number & Integer.MAX_VALUE);
                });
    }

    /// Groups the partitions by topic and adds the topics' current names.
    public static List<TopicPartitions> messages(Collection<TopicPartition> partitions, MetadataImage image) {
        NavigableMap<TopicId, TopicPartitions.Builder> topics = new TreeMap<>();
        for (var partition : partitions) {
            topics.computeIfAbsent(
                            partition.topicId(),
                            id -> TopicPartitions.newBuilder()
                                    .setTopic(image.topicName(id))
                                    .setTopicId(Uuids.bytes(id)))
                    .addPartitions(partition.partition());
        }
        var all = new ArrayList<TopicPartitions>(topics.size());
        topics.values().forEach(topic -> all.add(topic.build()));
        return all;
    }
}
