package io.weirlog.coordinator.group;

/// Names a consumer group in its cluster.
public record GroupId(String value) implements Comparable<GroupId> {
    /// The group id of records that concern no single group. Kafka clients may also commit offsets under this id.
    static final GroupId NONE = new GroupId("");

    @Override
    public int compareTo(GroupId that) {
        return value.compareTo(that.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
