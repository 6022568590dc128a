package io.weirlog.server.request;

/// Accounts for one request's use of a memory limit. Thread-safe.
@FunctionalInterface
public interface MemoryBudget {
    /// Reserves bytes, or releases them if negative. Returns false and changes nothing if there is no room.
    boolean add(long bytes);
}
