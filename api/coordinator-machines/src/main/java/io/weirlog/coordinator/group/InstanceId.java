package io.weirlog.coordinator.group;

/// Identifies a static member of a group across restarts.
public record InstanceId(String value) implements Comparable<InstanceId> {
    @Override
    public int compareTo(InstanceId that) {
        return value.compareTo(that.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
