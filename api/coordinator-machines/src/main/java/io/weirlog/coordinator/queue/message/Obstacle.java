package io.weirlog.coordinator.queue.message;

import io.weirlog.common.TopicPartition;

/// Why a job does not get into the dead topic, or out of it.
///
/// @param topic names, with `partition` and `offset`, one job that is held up
public record Obstacle(Kind kind, String topic, TopicPartition partition, long offset, String message) {
    public enum Kind {
        TOO_LARGE,
        FORBIDDEN,
        /// The target topic is missing, or takes no records.
        UNAVAILABLE,
        /// The target topic's quota or disk is full.
        FULL,
        KEY_REQUIRED,
        UNREADABLE,
        /// A redriven letter names no topic of the queue as its origin.
        NO_ORIGIN,
        /// No worker takes jobs from the dead topic.
        NO_RECEIVER
    }
}
