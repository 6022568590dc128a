package io.weirlog.log;

/// Throttles a cleaning, and can abort it.
@FunctionalInterface
public interface CleaningPace {
    /// Accounts for bytes that the cleaning has read or written. May block.
    ///
    /// @throws InterruptedException if the cleaning has to end: the log stays as it is
    void took(long bytes) throws InterruptedException;
}
