package io.weirlog.server.transaction;

import io.weirlog.coordinator.transaction.TransactionConfig;

/// Bounds for tests that are not about them.
public final class SomeConfigs {
    public static final TransactionConfig AMPLE = TransactionConfig.of(16 << 20, 3_600_000, 900_000, 7 * 86_400_000L);

    private SomeConfigs() {}
}
