package io.weirlog.coordinator.queue.message;

import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

/// The replies to a [QueueRequest].
public sealed interface QueueReply {
    record Refused(QueueError error, String message) implements QueueReply {}

    record Accepted() implements QueueReply {}

    /// @param jobs present if the request has asked for them
    record Described(QueueDescription queue, Optional<JobList> jobs) implements QueueReply {}

    /// @param queues the descriptions omit holders and hot keys, which would cost a pass over the open records
    record Listed(List<QueueDescription> queues, boolean hasMore) implements QueueReply {}

    record Exported(QueueDescription queue, Map<TopicPartition, Progress> partitions) implements QueueReply {}

    record Lost(NavigableMap<Integer, LostJobs> partitions) implements QueueReply {}

    /// @param count the dead letters that will be read again
    record Kicked(long count) implements QueueReply {}

    /// @param jobs the jobs that the action has changed
    record Controlled(long jobs) implements QueueReply {}

    /// @param outcomes one for each settlement
    /// @param ranges by priority, and ascending within a partition; empty if the wait ended without records
    /// @param expectsOffers whether a leader has yet to report records that may exist already
    /// @param topics the queue's topics, if the take ended because its rights were checked for different ones
    record Taken(
            List<Settlement.Outcome> outcomes,
            List<LeasedRange> ranges,
            long leaseMillis,
            boolean expectsOffers,
            Optional<Set<String>> topics)
            implements QueueReply {
        public Taken(
                List<Settlement.Outcome> outcomes, List<LeasedRange> ranges, long leaseMillis, boolean expectsOffers) {
            this(outcomes, ranges, leaseMillis, expectsOffers, Optional.empty());
        }
    }

    /// @param outcomes one for each settlement
    record Settled(List<Settlement.Outcome> outcomes) implements QueueReply {}

    /// @param ranges all of one queue; empty if the wait ended without records
    record Dying(List<DyingRange> ranges) implements QueueReply {}

    /// @param user the creator of the queue
    record DyingRange(
            String queue,
            String user,
            QueueSettings settings,
            LeasedRange range,
            Death death,
            Optional<Configurer> redriver) {
        public String deadTopic() {
            return settings.deadTopic().orElseThrow();
        }

        public Configurer configurer(String topic) {
            return Configurer.of(topic, settings, user);
        }
    }

    /// @param transaction the producer's latest transaction that has ended here
    record TransactionEnded(int transaction) implements QueueReply {}
}
