package io.weirlog.client;

import io.weirlog.common.Durability;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// The result of a successful send: the record's position and its durability.
public final class Acknowledgement {
    private final BatchReceipt receipt;
    private final int recordIndex;

    Acknowledgement(BatchReceipt receipt, int recordIndex) {
        this.receipt = receipt;
        this.recordIndex = recordIndex;
    }

    public String topic() {
        return receipt.partition().topic();
    }

    public int partition() {
        return receipt.partition().partition();
    }

    /// Returns the record's offset. It is empty with [Acks#NONE], and for a retried duplicate whose original offset the
    /// broker no longer remembers.
    public OptionalLong offset() {
        var base = receipt.baseOffset();
        return base.isPresent() ? OptionalLong.of(base.getAsLong() + recordIndex) : base;
    }

    /// Returns the epoch of the leader that appended the record.
    public int leaderEpoch() {
        return receipt.leaderEpoch();
    }

    /// Returns the time at which the leader appended the record.
    public Instant appendTime() {
        return receipt.appendTime();
    }

    /// Returns how many replicas held the record when it was acknowledged.
    public int acknowledgedBy() {
        return receipt.acknowledgedBy();
    }

    /// Returns how durably the replicas hold the record, or empty if the broker did not report it.
    public Optional<Durability> durability() {
        return receipt.durability();
    }

    @Override
    public String toString() {
        var offset = offset();
        return receipt.partition() + "@" + (offset.isPresent() ? offset.getAsLong() : "?");
    }
}
