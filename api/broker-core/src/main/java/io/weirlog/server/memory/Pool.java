package io.weirlog.server.memory;

import io.weirlog.server.config.NodeConfig;

/// The pools of the [MemoryPlan] that a node's configuration sizes, and those of scrapes. `docs/reference/limits.md`
/// says what
/// each holds.
public enum Pool {
    APPEND,
    ARRIVING,
    KAFKA,
    UNREAD,
    RELAYED,
    THROTTLED,
    HTTP,
    HTTP_WAITING,
    SCHEMAS,
    SCHEMAS_WAITING,
    INTERNAL,
    SCRAPES,
    SCRAPES_WAITING,
    COORDINATORS,
    REGISTRY,
    CONSUMER_MEMBERS,
    SHARE_GROUPS,
    COMPACTION;

    public long bytesMax(NodeConfig config) {
        var state = config.coordination();
        long requestBytes = config.limits().requestMemoryBytes();
        return switch (this) {
            case APPEND, RELAYED, THROTTLED, HTTP, HTTP_WAITING, SCHEMAS, SCHEMAS_WAITING -> requestBytes;
            // Under load the limit of appends is reached first, so each refused append gets its own response.
            case ARRIVING, KAFKA, UNREAD, INTERNAL -> 2 * requestBytes;
            case SCRAPES, SCRAPES_WAITING -> 32 << 20;
            case COORDINATORS -> 3 * state.memoryBytesPerKind();
            case REGISTRY -> state.schemas().bytesMax();
            case CONSUMER_MEMBERS -> state.memoryBytes();
            case SHARE_GROUPS -> state.memoryBytes() / 4;
            case COMPACTION -> config.logs().cleaner().dedupeBufferBytes();
        };
    }
}
