package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.scheduler.Scheduler;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SchedulerRedirectTest {
    @Test
    void theSchedulerHidesNoFailureFromTheSimulator() throws ReflectiveOperationException {
        var violation = new AssertionError("an oracle's finding");
        Runnable failing = () -> {
            throw violation;
        };
        Runnable reschedule = () -> {};
        var step = (Runnable) new PatchedClasses(List.of(), Map.of())
                .loadClass(Scheduler.class.getName())
                .getMethod("step", String.class, Runnable.class, Runnable.class)
                .invoke(null, "test", failing, reschedule);
        assertSame(violation, assertThrows(AssertionError.class, step::run));
    }
}
