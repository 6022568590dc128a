package io.weirlog.memory;

/// The pools of a node's `MemoryPlan` that no key configures. `docs/reference/limits.md` says what each holds.
public enum FixedPool {
    REPLICATION,
    FRESH_WRITES,
    LOGINS,
    PARTLY_READ,
    UNPACKING,
    FETCH_SESSIONS,
    VISIBLE_MATCHES,
    LEASED_RECORDS,
    SCHEMA_CACHE,
    SCHEMA_ANSWERS,
    ARCHIVE_INDEXES,
    AUDIT;

    /// The maximum heap of this process. By default the JVM allows as much again for the network's buffers.
    public static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private static final long MIB = 1 << 20;

    public long bytesMax() {
        return bytesMax(HEAP_BYTES);
    }

    public long bytesMax(long heapBytes) {
        return switch (this) {
            case REPLICATION -> heapBytes / 4;
            case PARTLY_READ -> heapBytes / 8;
            case FETCH_SESSIONS -> heapBytes / 16;
            case SCHEMA_CACHE -> Math.min(256 * MIB, heapBytes / 16);
            case UNPACKING, LEASED_RECORDS -> Math.min(64 * MIB, heapBytes / 32);
            case FRESH_WRITES, SCHEMA_ANSWERS -> Math.min(32 * MIB, heapBytes / 64);
            case LOGINS -> 32 * MIB;
            case ARCHIVE_INDEXES, AUDIT -> 16 * MIB;
            case VISIBLE_MATCHES -> 8 * MIB;
        };
    }
}
