package io.weirlog.server.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.internal.v1.ObserveBrokerResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DelayedCensusTest {
    private static ObserveBrokerResponse moving(long jobs) {
        return ObserveBrokerResponse.newBuilder().putDelayedJobs("t", jobs).build();
    }

    private static ObserveBrokerResponse resting(long jobs, long ends) {
        return moving(jobs).toBuilder().setDelayedLogEnds(ends).build();
    }

    /// The last sample is repeated.
    private static Optional<Long> count(List<List<ObserveBrokerResponse>> samples) {
        var left = new ArrayDeque<>(samples);
        return DelayedCensus.take(() -> left.size() > 1 ? left.remove() : left.element())
                .map(census -> census.jobs().get("t"));
    }

    @Test
    void aJobBetweenTwoStepsIsCounted() {
        var after = List.of(resting(0, 4), resting(1, 2));
        assertEquals(Optional.of(1L), count(List.of(List.of(resting(0, 4), moving(0)), after)));
        // The whole move falls between the answers of its two brokers.
        assertEquals(Optional.of(1L), count(List.of(List.of(resting(0, 4), resting(0, 0)), after)));
    }

    @Test
    void stepsThatNeverRestYieldTheirLargestCount() {
        assertEquals(Optional.of(5L), count(List.of(List.of(moving(5)), List.of(moving(4)))));
    }

    @Test
    void aSilentLeaderLeavesTheCountUnknown() {
        assertEquals(Optional.empty(), count(List.of(List.of())));
    }
}
