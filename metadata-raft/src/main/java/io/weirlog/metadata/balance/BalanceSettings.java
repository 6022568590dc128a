package io.weirlog.metadata.balance;

/// The values of the keys `balance.*`.
public record BalanceSettings(boolean auto, long deadBrokerMillis, int diskPercent) {
    /// How long a rebalance waits for a missing broker or replica before planning without it. This covers a restart.
    long patienceMillis() {
        return Math.min(deadBrokerMillis, 120_000);
    }

    /// The longest interval between checks for offline replicas: 1/30 of the dead-broker timeout, in whole seconds.
    public long surveyMillis() {
        return Math.min(deadBrokerMillis / 30_000, 60) * 1_000;
    }

    /// The time between two attempts of `balance.auto`.
    long retryMillis() {
        return Math.min(deadBrokerMillis, 600_000);
    }
}
