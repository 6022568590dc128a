package io.weirlog.mirror.core;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.ServerProblems;
import io.weirlog.v1.ErrorReason;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RefusalTest {
    @Test
    void anOutageDoesNotProlongARefusal() {
        var refused = ServerProblems.invalidRequest("no");
        var silent = ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, "later");
        var first = Refusal.after(Optional.empty(), "partition 0", refused, new Time(0, 0));

        var outage = Refusal.after(Optional.of(first), "partition 0", silent, new Time(60_000, 0));
        var again = Refusal.after(Optional.of(outage), "partition 0", refused, new Time(61_000, 0));

        assertFalse(outage.hasLasted(30_000));
        assertTrue(again.hasLasted(30_000));
    }
}
