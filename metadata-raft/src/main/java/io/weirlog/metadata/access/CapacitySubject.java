package io.weirlog.metadata.access;

/// The user or topics to which a [CapacityQuota] applies. Users sort before topics.
public sealed interface CapacitySubject extends Comparable<CapacitySubject> {
    /// Each user without a quota of their own.
    record DefaultUser() implements CapacitySubject {}

    record User(String name) implements CapacitySubject {}

    /// The topics whose names begin with `prefix`, whoever creates or writes them.
    record Topics(String prefix) implements CapacitySubject {
        /// Internal topics are exempt: the groups and transactions of all users depend on them.
        public boolean includes(String topic) {
            return topic.startsWith(prefix) && !ReservedTopics.AT_EVERY_LEVEL.contains(topic);
        }

        /// Returns the form that commands take: `shop-*`.
        public String pattern() {
            return prefix + "*";
        }
    }

    @Override
    default int compareTo(CapacitySubject that) {
        return order().compareTo(that.order());
    }

    private String order() {
        return switch (this) {
            case DefaultUser() -> "0";
            case User(var name) -> "1" + name;
            case Topics(var prefix) -> "2" + prefix;
        };
    }
}
