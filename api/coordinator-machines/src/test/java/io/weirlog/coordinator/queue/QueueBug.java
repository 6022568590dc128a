package io.weirlog.coordinator.queue;

/// Bugs of other queues, in the form that they would have here. [QueueSwitches] puts them in.
enum QueueBug {
    /// KAFKA-19476: a lease is left without a timer.
    LEASE_WITHOUT_TIMER,
    /// KAFKA-19632, KAFKA-19954: a load goes back to the start of a batch, so ranges overlap.
    LOAD_WITHIN_BATCH,
    /// KAFKA-19808: a lease reaches beyond the records that were read.
    LEASE_BEYOND_READ,
    /// KAFKA-19859: the start moves too far after the start of the log has moved.
    START_MOVES_TOO_FAR,
    /// KAFKA-18494: records that were never delivered are taken for a gap between stored ranges.
    GAP_LOST_AT_LOAD,
    /// KAFKA-17351: a record that was compacted away stays open.
    COMPACTED_STAYS_OPEN,
    /// KAFKA-19227: a settlement makes room, but wakes no take.
    ROOM_WAKES_NOBODY,
    /// KAFKA-19555: released records do not count for the limit.
    LIMIT_IGNORES_RELEASED,
    /// KAFKA-19337: the counter that fences old receipts is not stored.
    SERIAL_NOT_STORED,
    /// KAFKA-20672: dying records are not resumed after a load.
    DYING_NOT_RESUMED,
    /// nats-server 7148: a lowered limit of attempts misses the records that are beyond it.
    LOWERED_LIMIT_MISSED,
    /// pulsar 23845: a key stays blocked after its worker has left.
    KEY_STAYS_BLOCKED,
    /// pulsar 22716: waiting records come at once after a restart.
    WAIT_LOST_AT_LOAD,
    /// PIP-379: a retry breaks the order of its key.
    RETRY_BREAKS_ORDER,
    /// KIP-279: a truncation is located by the leader's end offset alone.
    TRUNCATION_IGNORES_EPOCH,
    /// The receipt of an earlier delivery settles the current one.
    OLD_RECEIPT_COUNTS,
    /// A new coordinator does not know which transactions have ended, so a late hold stays pending.
    ENDS_FORGOTTEN
}
