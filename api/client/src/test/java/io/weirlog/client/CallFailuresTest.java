package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.Problem;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class CallFailuresTest {
    @Test
    void aCallOnADiscardedChannelMayHaveArrived() {
        var failure =
                Status.UNAVAILABLE.withDescription("Channel shutdown invoked").asRuntimeException();
        assertEquals(AppendOutcome.APPEND_OUTCOME_UNKNOWN, CallFailures.outcome(problem(failure), failure));
        assertTrue(CallFailures.mayHaveArrived(problem(failure), failure));
        assertTrue(CallFailures.isLocal(failure));
    }

    @Test
    void aCallWithoutAConnectionHasNotArrived() {
        var failure = Status.UNAVAILABLE.withCause(new ConnectException()).asRuntimeException();
        assertEquals(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED, CallFailures.outcome(problem(failure), failure));
        assertFalse(CallFailures.mayHaveArrived(problem(failure), failure));
    }

    private static Problem problem(StatusRuntimeException failure) {
        return WeirlogException.of("put", failure).problem();
    }
}
