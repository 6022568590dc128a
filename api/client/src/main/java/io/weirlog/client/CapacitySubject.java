package io.weirlog.client;

/// The user or topics to which a [CapacityQuota] applies.
public sealed interface CapacitySubject {
    record User(String name) implements CapacitySubject {}

    /// Each user without a quota of their own.
    record DefaultUser() implements CapacitySubject {}

    /// The topics whose names begin with `prefix`, whoever creates or writes them. Internal topics are exempt.
    ///
    /// @param prefix without a `*`; empty for all topics
    record Topics(String prefix) implements CapacitySubject {}
}
