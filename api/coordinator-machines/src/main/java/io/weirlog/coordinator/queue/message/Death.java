package io.weirlog.coordinator.queue.message;

/// Why a record gets no further attempt.
///
/// @param reason the worker's text; may be empty
public record Death(Cause cause, String reason) {
    public enum Cause {
        BURIED,
        /// The last attempt failed, or the limit of attempts was lowered.
        ATTEMPTS_EXHAUSTED,
        /// The lease of the last attempt expired.
        LEASE_EXPIRED,
        /// The record is a dead letter, and its mover returns it to its original topic.
        REDRIVEN
    }
}
