package io.weirlog.coordinator.transaction;

/// The limits and timeouts of transactions.
///
/// The memory has a fixed part for each kind of state, so that one kind never displaces another: 6/16 for transactional
/// ids, 5/16 for the answers to Writes, 4/16 for the partitions of transactions in progress, and 1/16 for the producers
/// that carry out Writes.
///
/// @param memoryBytes the heap for one partition of `__transactions`, on a broker that holds replicas of all
/// @param writersMax the producers that carry out Writes in one such partition
/// @param timeoutMillisMax the longest transaction timeout that a producer may ask for
/// @param idleMillisMin an id may be forgotten to make room once it has been idle for this time, or for its timeout
/// @param idleMillisMax how long an unused id is kept
public record TransactionConfig(
        long memoryBytes, int writersMax, int timeoutMillisMax, long idleMillisMin, long idleMillisMax) {
    private static final int MEMORY_PARTS = 16;
    private static final int WRITERS_MIN = 128;
    private static final int WRITERS_MAX = 1_000;

    /// The transaction timeout of a producer that specifies none.
    public static final int TIMEOUT_MILLIS_DEFAULT = 60_000;

    /// Kafka clients compose transactional ids from other names, each of up to 249 characters.
    public static final int ID_CHARS_MAX = 1_000;

    public static final int PARTITIONS_MAX = 10_000;

    public static final int LISTED_IDS_MAX = 5_000;

    /// How long a request waits for a transaction to end before it is refused.
    public static final long WAIT_MILLIS_MAX = 5_000;

    /// Background work stops after this many records, and continues at the next tick.
    static final int RECORDS_PER_TICK = 1_000;

    private static final long EXPIRY_CHECK_MILLIS_MAX = 600_000;

    /// Returns a config with as many producers for Writes as the memory allows.
    public static TransactionConfig of(long memoryBytes, int timeoutMillisMax, long idleMillisMin, long idleMillisMax) {
        var writers = Math.clamp(memoryBytes / MEMORY_PARTS / Footprints.WRITER_BYTES, WRITERS_MIN, WRITERS_MAX);
        return new TransactionConfig(memoryBytes, writers, timeoutMillisMax, idleMillisMin, idleMillisMax);
    }

    long idBytesMax() {
        return memoryBytes / MEMORY_PARTS * 6;
    }

    long writeBytesMax() {
        return memoryBytes / MEMORY_PARTS * 5;
    }

    /// The memory for the partitions of transactions in progress. The machines of a broker pool it, because one large
    /// transaction may need more than its machine's part.
    public long partitionBytesMax() {
        return memoryBytes / MEMORY_PARTS * 4;
    }

    /// The interval between checks for idle transactional ids.
    long expiryCheckMillis() {
        return Math.clamp(idleMillisMax / 10, 1, EXPIRY_CHECK_MILLIS_MAX);
    }
}
