package io.weirlog.coordinator.group;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The topics that a member wants.
///
/// @param topics names, sorted, each once
/// @param pattern matched against whole names, beside `topics`
public record Subscription(List<String> topics, Optional<String> pattern) {
    public Subscription {
        topics = List.copyOf(new TreeSet<>(topics));
    }

    public static Subscription of(String... topics) {
        return new Subscription(List.of(topics), Optional.empty());
    }

    /// The size of the names and the pattern in UTF-8, each with two bytes for its length.
    long bytes() {
        return Stream.concat(topics.stream(), pattern.stream())
                .mapToLong(text -> Short.BYTES + (long) RequestChecks.bytes(text))
                .sum();
    }
}
