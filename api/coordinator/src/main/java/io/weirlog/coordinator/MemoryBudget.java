package io.weirlog.coordinator;

/// The heap that the state of one machine may take. The machine uses it through [MemoryShares].
@FunctionalInterface
public interface MemoryBudget {
    /// May change between two calls, because the machines of a broker lend each other memory (`CoordinatorMemory`).
    long bytesMax();

    /// Reports the size of the machine's state after each change.
    default void holds(long bytes) {}
}
