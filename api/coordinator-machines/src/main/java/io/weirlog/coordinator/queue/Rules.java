package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueSettings;

/// The small decisions on which the invariants depend. Tests override them one at a time with known bugs, which the
/// simulator must find.
class Rules {
    /// Q10: a large change is split into batches of about this many records, and a replay may end after any of them.
    int partRecordsTarget() {
        return 500;
    }

    /// Q5: only the latest lease of a record counts.
    boolean isLatest(long leaseNumber, Slot slot) {
        return slot.lastLease() == leaseNumber;
    }

    /// Q6: the limit may have been lowered below the attempts made (nats-server 7148).
    boolean isExhausted(Slot slot, QueueSettings settings) {
        return slot.attempts() >= settings.attemptsMax()
                || (settings.crashesMax() > 0 && slot.crashes() >= settings.crashesMax());
    }

    /// Q10: the limit counts open records in every state (KAFKA-19555).
    long room(WorkQueue queue) {
        return queue.settings().openMax() - queue.slots().records();
    }

    /// Q8: a key is blocked by an open record, never by a worker (pulsar 23845).
    boolean isBlocked(Slot slot, Source source) {
        return source.hasKeyBefore(slot.span());
    }

    /// Q8: a new job waits for an earlier one with its key, also while that one waits for a retry (PIP-379).
    boolean mustWait(long keyHash, Source source, KeyLines keys) {
        return keys.blocks(keyHash, source);
    }

    /// Q11: each loaded lease gets a timer (KAFKA-19476), and a retry keeps the rest of its wait.
    long millisAfterLoad(Slot slot, long wallMillis) {
        return switch (slot.state()) {
            case Slot.Leased _ -> slot.lease().orElseThrow().millis();
            case Slot.Waiting(var dueWallMillis, var millis) -> Math.clamp(dueWallMillis - wallMillis, 0, millis);
            case Slot.Ready _, Slot.Pending _ -> 0;
        };
    }
}
