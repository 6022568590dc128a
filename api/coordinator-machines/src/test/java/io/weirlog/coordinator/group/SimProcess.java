package io.weirlog.coordinator.group;

/// A consumer of the simulated group, over several lives of its process.
interface SimProcess {
    void start();

    void crash();

    /// What may befall it.
    void fault();

    /// Some of those that are gone stay so.
    void calmDown();
}
