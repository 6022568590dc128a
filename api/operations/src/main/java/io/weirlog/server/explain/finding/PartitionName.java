package io.weirlog.server.explain.finding;

/// Identifies a partition by its topic's name rather than its id.
public record PartitionName(String topic, int partition) {
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
