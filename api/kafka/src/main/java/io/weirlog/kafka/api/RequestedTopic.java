package io.weirlog.kafka.api;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.TopicImage;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// A topic as a request names it: by its id in newer versions of an API, by its name before (KIP-516). The id of a
/// deleted topic finds nothing, even if there is another topic of the same name.
///
/// @param id zero if the request gives the name
/// @param found empty if this broker knows no such topic
public record RequestedTopic(Uuid id, Optional<TopicImage> found) {
    public Optional<TopicPartition> partition(int number) {
        return found.filter(topic -> topic.partition(number).isPresent())
                .map(topic -> new TopicPartition(topic.id(), number));
    }

    /// The error for a partition that is not found.
    public Errors unknown() {
        return found.isEmpty() && !id.equals(Uuid.ZERO_UUID)
                ? Errors.UNKNOWN_TOPIC_ID
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
