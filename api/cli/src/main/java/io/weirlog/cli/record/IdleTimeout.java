package io.weirlog.cli.record;

import io.weirlog.cli.support.Quantities;
import io.weirlog.client.PartitionRef;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Decides when a consumer without new records exits: after the timeout, once it has reached the end. A consumer that
/// does not reach the end, because it has no partitions or cannot read them, waits longer.
final class IdleTimeout {
    private static final Duration STEP_MIN = Duration.ofMillis(10);
    private static final Duration STEP_MAX = Duration.ofMillis(100);
    /// How long a broker may take for its first answer.
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    private static final int NAMED_MAX = 5;

    private final Duration timeout;
    private final long sinceNanos;
    private OptionalLong endNanos = OptionalLong.empty();

    /// @param sinceNanos the time of the last record, or of the start of reading
    IdleTimeout(Duration timeout, long sinceNanos) {
        this.timeout = timeout;
        this.sinceNanos = sinceNanos;
    }

    /// Returns the poll timeout between calls of [#isOver].
    Duration step() {
        return Collections.max(List.of(STEP_MIN, Collections.min(List.of(STEP_MAX, timeout))));
    }

    /// Returns a warning that names the partitions not read to their end, if there are any.
    static Optional<String> unread(Collection<PartitionRef> partitions, Predicate<PartitionRef> atEnd) {
        var unread = partitions.stream()
                .filter(atEnd.negate())
                .map(PartitionRef::toString)
                .sorted()
                .toList();
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Quantities.count(unread.size(), "partition") + " may have more records, but none arrived from "
                                + unread.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                                + (unread.size() > NAMED_MAX ? ", ..." : ""));
    }

    /// @param atEnd whether the consumer has reached the end of all partitions
    boolean isOver(boolean atEnd, long nowNanos) {
        if (!atEnd) {
            endNanos = OptionalLong.empty();
            return nowNanos - sinceNanos >= Math.max(timeout.toNanos(), ANSWER_MAX.toNanos());
        }
        if (endNanos.isEmpty()) {
            endNanos = OptionalLong.of(nowNanos);
        }
        return nowNanos - endNanos.getAsLong() >= timeout.toNanos() - step().toNanos();
    }
}
