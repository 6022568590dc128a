package io.weirlog.deploy.chaos.judge;

/// A fault or an operation on the time line. All times of a run count from its start.
///
/// @param kind groups the outages. A kind with the word "clock" excuses delayed jobs that come early meanwhile
/// @param degradedMillis how long from the start the cluster's health must report a problem
/// @param servedMillis how long from the start all clients must make progress
/// @param downMillis how long from the start the fault leaves no majority, so that no client can make progress
/// @param failure why an operation failed, or empty
public record Span(
        Type type,
        String kind,
        String target,
        long startMillis,
        long endMillis,
        long degradedMillis,
        long servedMillis,
        long downMillis,
        String failure) {
    /// Makes a span that demands no progress, and leaves a majority.
    public Span(
            Type type,
            String kind,
            String target,
            long startMillis,
            long endMillis,
            long degradedMillis,
            String failure) {
        this(type, kind, target, startMillis, endMillis, degradedMillis, 0, 0, failure);
    }

    public enum Type {
        FAULT,
        OPERATION
    }

    boolean overlaps(long fromMillis, long toMillis) {
        return startMillis <= toMillis && fromMillis <= endMillis;
    }

    @Override
    public String toString() {
        return "%s (%s) from %d to %d ms".formatted(kind, target, startMillis, endMillis);
    }
}
