package io.weirlog.coordinator.queue;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.InvariantViolation;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The simulator must fail soon with each known bug, under a seed that passes without the bug.
@Tag("long")
class QueueBugBankTest {
    private static final int SEEDS_MAX = Integer.getInteger("weirlog.bugs.seeds", 10_000);

    @ParameterizedTest
    @EnumSource
    void isFound(QueueBug bug) {
        var seed = LongStream.rangeClosed(1, SEEDS_MAX)
                .filter(each -> fails(each, Optional.of(bug)))
                .findFirst();
        assertTrue(seed.isPresent(), bug + " was not found by " + SEEDS_MAX + " seeds");
        assertFalse(fails(seed.getAsLong(), Optional.empty()));
    }

    private static boolean fails(long seed, Optional<QueueBug> bug) {
        try {
            new QueueSim(seed, bug, false).run();
            return false;
        } catch (InvariantViolation e) {
            System.out.printf("%s: seed %d: %.100s%n", bug.map(QueueBug::name).orElse("no bug"), seed, e.getMessage());
            return true;
        }
    }
}
