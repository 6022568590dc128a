package io.weirlog.mirror.core;

/// What a mirror does with one topic name.
sealed interface Verdict {
    /// The name is not the mirror's business, or not yet.
    record Ignore() implements Verdict {}

    /// The target has no such topic.
    record Create(Change.Create change) implements Verdict {}

    /// The target's own topic becomes a copy.
    ///
    /// @param forkMillis when the source took over; 0 if it has stayed the primary
    record Reverse(Change.Alter change, long forkMillis, boolean isHandedOver) implements Verdict {}

    /// A partition that decides about a reversal has not answered.
    record Await() implements Verdict {}

    /// The copy needs other configs, or more partitions.
    record Adjust(Change change) implements Verdict {}

    record Follow() implements Verdict {}

    record Stop(String reason) implements Verdict {}

    /// The source has no such topic.
    ///
    /// @param isDeleted whether the source has recorded the deletion, which the next checkpoint then follows
    record Orphan(boolean isDeleted) implements Verdict {}

    /// The source has deleted the original, and has another topic with its name.
    record Replace(Change.Delete change) implements Verdict {}
}
