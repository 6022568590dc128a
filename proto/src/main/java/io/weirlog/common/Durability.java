package io.weirlog.common;

import java.util.Optional;

/// How a replica must store a record before it counts towards the high watermark; a topic's `durability`.
public enum Durability {
    /// A record is on stable storage, so it survives a power failure on all nodes at once.
    FSYNC("fsync"),
    /// A record is in the operating system's page cache, so it survives a process crash but not a power failure.
    PAGE_CACHE("page-cache");

    private final String configValue;

    Durability(String configValue) {
        this.configValue = configValue;
    }

    /// The spelling in topic configs.
    public String configValue() {
        return configValue;
    }

    public static Optional<Durability> fromConfig(String value) {
        for (var durability : values()) {
            if (durability.configValue.equals(value)) {
                return Optional.of(durability);
            }
        }
        return Optional.empty();
    }
}
