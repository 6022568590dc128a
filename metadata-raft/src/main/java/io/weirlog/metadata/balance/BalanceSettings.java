package io.weirlog.metadata.balance;

/// The values of the keys `balance.*`.
public record BalanceSettings(boolean auto, long deadBrokerMillis, int diskPercent) {
    /// How long a rebalance waits for a broker or a replica before it plans without it. A restart fits into it.
    long patienceMillis() {
        return Math.min(deadBrokerMillis, 120_000);
    }

    /// The longest pause between two searches for offline replicas: a thirtieth of the timeout, in whole seconds.
    public long surveyMillis() {
        return Math.min(deadBrokerMillis / 30_000, 60) * 1_000;
    }

    /// The time between two attempts of `balance.auto`.
    long retryMillis() {
        return Math.min(deadBrokerMillis, 600_000);
    }
}
