package io.weirlog.server.grpc.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.WorkInitial;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkCreditTest {
    private WorkCredit credit =
            new WorkCredit(WorkInitial.newBuilder().setLeaseAhead(true).build());
    private long nowNanos;

    /// Each round waits for a slow commit, and then delivers all that the stream may send.
    private long aheadAfter(int rounds, int handlers, long jobMicros) {
        for (int i = 0; i < rounds; i++) {
            nowNanos += 50_000_000;
            int jobs = (int) (credit.jobs() + credit.ahead(nowNanos));
            credit.delivered(jobs, nowNanos);
            nowNanos += Math.ceilDiv(jobs, handlers) * jobMicros * 1_000;
            credit.grant(jobs, nowNanos);
        }
        return credit.ahead(nowNanos);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 1000",
        "1, 100, 199",
        "1, 5000, 3",
        "16, 5000, 48",
        "1, 11000, 0",
        "16, 21000, 0",
        "500, 60000, 0"
    })
    void aWorkerHasTheJobsThatItFinishesInTwentyMilliseconds(int handlers, long jobMicros, long ahead) {
        credit.grant(handlers, nowNanos);
        assertEquals(0, credit.ahead(nowNanos));
        assertEquals(ahead, aheadAfter(20, handlers, jobMicros));
    }

    @Test
    void oneShortJobAttractsOnlyOneMore() {
        credit.grant(1, nowNanos);
        assertEquals(1, aheadAfter(1, 1, 1));
    }

    @Test
    void slowJobsAPauseAndACancellationEndIt() {
        credit.grant(1, nowNanos);
        aheadAfter(20, 1, 100);
        assertEquals(0, aheadAfter(1, 1, 30_000));
        assertEquals(199, aheadAfter(20, 1, 100));
        assertEquals(0, credit.ahead(nowNanos + 1_000_000_000));
        credit.delivered(200, nowNanos);
        credit.cancel();
        credit.grant(1, nowNanos);
        assertEquals(1, credit.jobs() + credit.ahead(nowNanos));
    }

    @Test
    void aStreamThatDoesNotAskGetsOnlyItsCredit() {
        credit = new WorkCredit(WorkInitial.getDefaultInstance());
        credit.grant(1, nowNanos);
        assertEquals(0, aheadAfter(20, 1, 1));
    }

    @Test
    void aNegativePrefetchIsRefused() {
        assertThrows(
                ProblemException.class,
                () -> new WorkCredit(WorkInitial.newBuilder().setPrefetch(-1).build()));
    }
}
