package io.weirlog.coordinator.group;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The topics that a member wants.
///
/// @param topics names, sorted, each once
/// @param pattern matched against whole names, beside `topics`
/// @param visibleMatches replaces the pattern's matches if the member's user may not describe all of them. The Kafka
///     port keeps these names current, because the coordinator does not know the access rules
public record Subscription(List<String> topics, Optional<String> pattern, Optional<List<String>> visibleMatches) {
    public Subscription {
        topics = List.copyOf(new TreeSet<>(topics));
        visibleMatches = visibleMatches.map(List::copyOf);
    }

    public Subscription(List<String> topics, Optional<String> pattern) {
        this(topics, pattern, Optional.empty());
    }

    public static Subscription of(String... topics) {
        return new Subscription(List.of(topics), Optional.empty());
    }

    /// The size of the names and the pattern in UTF-8, each with two bytes for its length.
    long bytes() {
        return Stream.of(topics, pattern.stream().toList(), visibleMatches.orElse(List.of()))
                .flatMap(List::stream)
                .mapToLong(text -> Short.BYTES + (long) RequestChecks.bytes(text))
                .sum();
    }

    /// Estimates the heap that the subscription takes.
    public long heapBytes() {
        return Footprints.subscription(this);
    }
}
