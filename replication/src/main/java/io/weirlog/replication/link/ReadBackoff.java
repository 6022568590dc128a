package io.weirlog.replication.link;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.LeaderMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Delays the refusals of partitions whose logs cannot be read for one follower. A follower asks again soon after each
/// refusal, so the delay is its backoff, whatever its version. Pure.
final class ReadBackoff {
    /// The longest delay, about 30 s. A partition's backoff resets after this long without a failure since its refusal.
    private static final int DELAY_TICKS_MAX = 64;

    private final Map<TopicPartition, Failure> failures = new LinkedHashMap<>();

    private static final class Failure {
        int delayTicks;
        int ticksLeft;
        /// The pending refusal, or null once it has been sent.
        LeaderMessage.@Nullable Refused refusal;
    }

    /// Holds a refusal back twice as long as the partition's last one, which it replaces.
    ///
    /// @return whether this is the first failure of a series
    boolean failed(TopicPartition partition, LeaderMessage.Refused refusal) {
        var failure = failures.computeIfAbsent(partition, _ -> new Failure());
        var isFirst = failure.delayTicks == 0;
        failure.delayTicks = Math.clamp(2L * failure.delayTicks, 1, DELAY_TICKS_MAX);
        failure.ticksLeft = failure.delayTicks;
        failure.refusal = refusal;
        return isFirst;
    }

    /// Returns the refusals that are due.
    List<ToFollower.Say> tick() {
        var due = new ArrayList<ToFollower.Say>();
        failures.forEach((partition, failure) -> {
            failure.ticksLeft--;
            if (failure.ticksLeft == 0 && failure.refusal != null) {
                due.add(new ToFollower.Say(partition, failure.refusal));
                failure.refusal = null;
                failure.ticksLeft = DELAY_TICKS_MAX;
            }
        });
        failures.values().removeIf(failure -> failure.ticksLeft == 0);
        return due;
    }
}
