package io.weirlog.client;

import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Sends idempotent requests that only partition leaders can serve. The first request goes to any broker, which answers
/// for the partitions it leads and redirects the rest to their leaders.
final class LeaderCalls {
    private final UnaryCalls calls;
    private final Exchange exchange;
    private final long deadlineNanos;
    /// The broker to ask next for each partition; empty for any broker.
    private final Map<PartitionRef, Optional<Address>> pending = new LinkedHashMap<>();
    /// The last error of each pending partition.
    private final Map<PartitionRef, Problem> troubles = new HashMap<>();
    /// The number of requests that leaders did not answer.
    private int silent;

    /// Builds the requests and handles their results.
    interface Exchange {
        /// Sends the request for these partitions to this broker, or to any, and handles the successful results.
        ///
        /// @return the errors of the partitions that failed
        Map<PartitionRef, Problem> ask(Optional<Address> broker, List<PartitionRef> partitions, Duration remaining);

        /// Called when a partition has failed and will not be retried.
        void refused(PartitionRef partition, Problem problem);
    }

    LeaderCalls(UnaryCalls calls, Duration timeout, Exchange exchange) {
        this.calls = calls;
        this.exchange = exchange;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /// Returns once each partition is done or refused.
    ///
    /// @throws WeirlogException if no broker can be reached
    void run(Collection<PartitionRef> partitions) {
        partitions.forEach(partition -> pending.put(partition, Optional.empty()));
        for (var attempts = 1; !pending.isEmpty(); attempts++) {
            var trouble = askAll();
            if (trouble.isPresent() && !pause(trouble.get(), attempts)) {
                pending.keySet()
                        .forEach(partition ->
                                exchange.refused(partition, troubles.getOrDefault(partition, trouble.get())));
                return;
            }
        }
    }

    /// Sends one request to each presumed leader. Returns one of the errors if partitions remain pending.
    private Optional<Problem> askAll() {
        var trouble = Optional.<Problem>empty();
        for (var broker : pending.values().stream().distinct().toList()) {
            var together = pending.entrySet().stream()
                    .filter(entry -> entry.getValue().equals(broker))
                    .map(Map.Entry::getKey)
                    .toList();
            try {
                var patience = broker.isEmpty() ? remaining() : patience();
                var told = take(together, exchange.ask(broker, together, patience));
                trouble = told.isPresent() ? told : trouble;
            } catch (WeirlogException e) {
                if (broker.isEmpty()) {
                    throw e;
                }
                silent += UnaryCalls.isSilence(e.problem()) ? 1 : 0;
                for (var partition : together) {
                    pending.put(partition, Optional.empty());
                    troubles.put(partition, e.problem());
                }
                trouble = Optional.of(e.problem());
            }
        }
        return trouble;
    }

    private Duration remaining() {
        return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
    }

    /// Returns the timeout for a request to a leader. It is short, because a hanging leader may have been replaced.
    private Duration patience() {
        return Collections.min(List.of(remaining(), UnaryCalls.attempt(silent)));
    }

    private Optional<Problem> take(List<PartitionRef> asked, Map<PartitionRef, Problem> problems) {
        var trouble = Optional.<Problem>empty();
        for (var partition : asked) {
            var problem = Optional.ofNullable(problems.get(partition));
            if (problem.filter(LeaderCalls::isRetriable).isPresent()) {
                trouble = problem;
                troubles.put(partition, problem.get());
                pending.put(partition, Address.tryParse(problem.get().getMetadataOrDefault("leader_address", "")));
            } else {
                pending.remove(partition);
                problem.ifPresent(refusal -> exchange.refused(partition, refusal));
            }
        }
        return trouble;
    }

    /// Returns whether the error is transient.
    private static boolean isRetriable(Problem problem) {
        return !UnaryCalls.isAnswer(problem)
                && RetryPolicy.DEFAULT.repeatable(problem, 1, Long.MAX_VALUE, 0) instanceof RetryPolicy.Retry;
    }

    /// Waits before a retry. Returns false if there is no time left for another attempt.
    private boolean pause(Problem trouble, int attempts) {
        var remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        var jitter = ThreadLocalRandom.current().nextDouble();
        var delayMillis = RetryPolicy.DEFAULT.delayMillis(attempts, jitter);
        if (!UnaryCalls.isSilence(trouble)) {
            var decision = RetryPolicy.DEFAULT.repeatable(trouble, attempts, remainingMillis, jitter);
            if (!(decision instanceof RetryPolicy.Retry retry)) {
                return false;
            }
            delayMillis = retry.delayMillis();
        }
        if (delayMillis >= remainingMillis) {
            return false;
        }
        try {
            calls.connections().pause(delayMillis);
            return true;
        } catch (InterruptedException e) {
            throw WeirlogException.interrupted("waiting for the leaders of partitions", e);
        }
    }
}
